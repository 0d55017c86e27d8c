internal import KubeObject
internal import KubeTypes
internal import PlantedBugs

/// The order in which the containers of one pod start and stop. They are listed as in its spec, init containers first.
extension [ContainerWorker] {
  /// Further containers of a pod wait for these, so that the runtime has time for other pods.
  private static let maxStartingContainers = 8

  /// The init containers that the regular ones still wait for in that sandbox.
  func pendingInitializers(inSandbox sandboxID: String?) -> [Int] {
    // What has been passed once is not waited for again, as when a sidecar restarts.
    let reached = lastIndex {
      $0.container.role != .ephemeral && $0.current != nil && !$0.isReset
        && ($0.current?.sandboxID == sandboxID || PlantedKubeletBug.skipsInitInNewSandbox.isPlanted)
    }
    return indices.dropFirst(reached ?? 0).filter { index in
      let worker = self[index]
      guard worker.container.isInit else { return false }
      var isDone =
        worker.container.role == .sidecar ? worker.hasStarted : worker.hasFinished && worker.isReady
      if PlantedKubeletBug.passesFailedInit.isPlanted, worker.current?.exit != nil { isDone = true }
      if PlantedKubeletBug.ignoresSidecarProbe.isPlanted, worker.container.role == .sidecar {
        isDone = worker.isRunning
      }
      return !isDone || index != reached
    }
  }

  /// - Parameter reported: The statuses that an earlier kubelet has written, by the containers' names.
  mutating func observe(
    _ state: PodRuntimeState, resumingFrom reported: [String: ContainerStatus] = [:],
    podLimits: FieldMap<Quantity>? = nil, _ actions: inout PodActions
  ) {
    let byName = Dictionary(grouping: state.containers, by: \.name)
    for index in indices {
      let name = self[index].container.name
      let instances = byName[name] ?? []
      if let known = reported[name] {
        self[index].resume(from: known, podLimits: podLimits, instances, &actions)
      } else {
        self[index].observe(instances, &actions)
      }
    }
  }

  /// Takes the next step for each container whose turn has come.
  mutating func keepRunning(in sandbox: Sandbox, pod: Pod, mayCreate: Bool, _ actions: inout PodActions) {
    var mayCreate = mayCreate
    let next = pendingInitializers(inSandbox: sandbox.id).first ?? count
    var starting = count(where: \.isStarting)
    for index in indices {
      let role = self[index].container.role
      let isDue = role == .initializer ? index == next : index <= next || role == .ephemeral
      guard isDue else { continue }
      let (wasStarting, hasRoom) = (self[index].isStarting, starting < Self.maxStartingContainers)
      self[index].keepRunning(in: sandbox, pod: pod, mayCreate: mayCreate && hasRoom, &actions)
      if !wasStarting, self[index].isStarting { starting += 1 }
      if role == .regular, self[index].holdsUpLaterContainers { mayCreate = false }
    }
  }

  /// Comes before a restart of all containers, and returns whether that may begin.
  ///
  /// As upstream, containers that were started together with the one that has exited get their run too. An
  /// instance that was created but never started would show as a restart without a last state.
  mutating func finishStarts(in sandbox: Sandbox, pod: Pod, _ actions: inout PodActions) -> Bool {
    let next = pendingInitializers(inSandbox: sandbox.id).first ?? count
    let due = indices.filter { $0 <= next && self[$0].container.role != .ephemeral }
    for index in due where self[index].hasBegunStart {
      self[index].keepRunning(in: sandbox, pod: pod, mayCreate: true, &actions)
    }
    return !due.contains { self[$0].hasBegunStart && self[$0].isStarting }
  }

  mutating func markForReplacement() {
    for index in indices { self[index].markForReplacement() }
  }

  /// Sidecars get their signal after the regular containers have exited, one by one and in reverse order (KEP-753).
  mutating func stop(by killTime: Duration, _ actions: inout PodActions) {
    var isNeeded = false
    for index in indices.reversed() where !self[index].isStopped {
      let role = self[index].container.role
      let isHeldUp = role == .sidecar && isNeeded && !PlantedKubeletBug.stopsSidecarsEarly.isPlanted
      self[index].stop(by: killTime, isHeldUp: isHeldUp, &actions)
      // A container whose start is in flight holds up the sidecars too, since it is about to need them.
      if role == .regular || role == .sidecar, !self[index].isStopped { isNeeded = true }
    }
  }
}
