internal import KubeObject
internal import KubeTypes

extension KubeletBackend {
  /// Returns the pod that a request names. While a deleted pod is still stopping, another may already have its name;
  /// then that one is meant.
  func pod(_ target: Route.Target) async throws(RequestFailure) -> Pod {
    let named = await pods().filter {
      $0.name == target.pod && $0.namespace == target.namespace
        && (target.uid.isEmpty || $0.uid == target.uid)
    }
    guard let pod = named.first(where: { !$0.isDeleting }) ?? named.first else {
      throw RequestFailure(404, "pod \(goQuoted(target.pod)) does not exist")
    }
    return pod
  }
}

extension Pod {
  /// Returns the container of that name, of any of the three kinds.
  func anyContainer(named name: String) -> Container? {
    let ephemeral = spec.ephemeralContainers.map { Container(storage: $0.storage) }
    return (spec.containers + spec.initContainers + ephemeral).first { $0.name == name }
  }

  func anyContainerStatus(named name: String) -> ContainerStatus? {
    (status.containerStatuses + status.initContainerStatuses + status.ephemeralContainerStatuses)
      .first { $0.name == name }
  }

  /// Returns the runtime's ID of a running container, even if its postStart hook has yet to return.
  func runningContainerID(named name: String) throws(RequestFailure) -> String {
    guard let status = anyContainerStatus(named: name), status.state.running != nil || status.awaitsPostStart
    else {
      throw RequestFailure(500, "container not found (\(goQuoted(name)))")
    }
    return Self.runtimeID(status.containerID)
  }

  /// Returns the runtime's ID of the instance whose log is meant. Between restarts that is the last one.
  func logContainerID(named name: String, previous: Bool) throws(RequestFailure) -> String {
    let subject = "container \(goQuoted(name)) in pod \(goQuoted(self.name))"
    guard let status = anyContainerStatus(named: name) else {
      throw RequestFailure(400, "\(subject) is not available")
    }
    let last = status.lastState.terminated?.containerID
    if previous {
      guard let last, !last.isEmpty else {
        throw RequestFailure(400, "previous terminated \(subject) not found")
      }
      return Self.runtimeID(last)
    }
    if status.state.running != nil { return Self.runtimeID(status.containerID) }
    let ended = [status.state.terminated?.containerID, last].compactMap { $0 }
    if let id = ended.first(where: { !$0.isEmpty }) { return Self.runtimeID(id) }
    guard ended.isEmpty else { throw RequestFailure(400, "\(subject) is terminated") }
    let why =
      switch status.state.waiting?.reason {
      case "ErrImagePull": ": image can't be pulled"
      case "ImagePullBackOff": ": trying and failing to pull image"
      case let reason?: ": \(reason)"
      case nil: " - no logs yet"
      }
    throw RequestFailure(400, "\(subject) is waiting to start\(why)")
  }

  /// Removes the scheme from `containerd://ID`.
  private static func runtimeID(_ id: String) -> String {
    guard let colon = id.firstIndex(of: ":"), id[colon...].hasPrefix("://") else { return id }
    return String(id[colon...].dropFirst(3))
  }
}

extension ContainerStatus {
  /// A new instance has its ID in the status before it shows as running. The runtime refuses one that has not started.
  fileprivate var awaitsPostStart: Bool {
    !containerID.isEmpty && containerID != lastState.terminated?.containerID
      && ["ContainerCreating", "PodInitializing"].contains(state.waiting?.reason)
  }
}
