internal import Glibc
package import KubeObject
package import KubeTypes
internal import Logging

extension PodEnvironment {
  package func sandboxInputs(of pod: Pod) async throws(PodEnvironmentError) -> SandboxInputs {
    let path = settings.resolvConf
    let node = try await performFileWork { () throws(PodEnvironmentError) -> ResolverConfiguration? in
      // A machine without the file has no name servers, which is no reason to refuse pods.
      guard !path.isEmpty, stat(path: path) != nil else { return nil }
      return ResolverConfiguration(parsing: try PodDirectory.nodeFile(path))
    }
    return try SandboxInputs(of: pod, settings: settings, node: node)
  }

  /// Also prepares what the mounts need on the node: subPaths, the hosts file and the termination log.
  package func containerInputs(
    of pod: Pod, container: Container, attempt: Int, podIPs: [IPAddress],
    deviceVariables: [String: String] = [:]
  )
    async throws(PodEnvironmentError) -> ContainerInputs
  {
    let directory = try directory(of: pod.uid)
    await takeTurn(pod.uid)
    defer { endTurn(pod.uid) }
    track(pod)
    try await forgetLostVolumes(of: container, in: pod)
    if container.volumeNames.contains(where: { pods[pod.uid]?.volumes[$0] == nil }) {
      try await addVolumes(of: pod)
      queueRefresh(pod.uid)
    }
    let (settings, volumes) = (settings, pods[pod.uid]?.volumes ?? [:])
    let files = try await environmentFiles(of: container, volumes: volumes)
    let downwardAPI = DownwardAPI(
      pod: pod, nodeIPs: settings.nodeIPs, podIPs: podIPs, allocatable: settings.allocatable)
    let variables = try await waitingForWatches { () throws(PodEnvironmentError) in
      try ContainerVariables(
        of: container, downwardAPI: downwardAPI, objects: cache.view(ofPod: pod.uid), files: files,
        deviceVariables: deviceVariables)
    }
    let plans = try MountPlan.all(of: container, volumes: volumes, variables: variables)
    var inputs = try await performFileWork { () throws(PodEnvironmentError) -> ContainerInputs in
      var inputs = ContainerInputs()
      if !plans.contains(where: { $0.mount.containerPath == HostsFile.path }),
        let text = try Self.hostsText(of: pod, podIPs: podIPs, settings: settings)
      {
        let path = try directory.writeHostsFile(Array(text.utf8))
        inputs.mounts.append(ContainerMount(hostPath: path, containerPath: HostsFile.path))
      }
      if !container.terminationMessagePath.isEmpty {
        let path = try directory.createTerminationLog(container: container.name, attempt: attempt)
        inputs.mounts.append(ContainerMount(hostPath: path, containerPath: container.terminationMessagePath))
      }
      inputs.mounts = try directory.prepare(plans, container: container.name, adding: inputs.mounts)
      return inputs
    }
    inputs.devices = try container.volumeDevices.map { device throws(PodEnvironmentError) in
      guard let volume = volumes[device.name], !volume.isImage else {
        throw PodEnvironmentError("cannot find volume \(goQuoted(device.name)) to pass into the container")
      }
      return ContainerDevice(
        hostPath: volume.path, containerPath: device.devicePath, permissions: volume.isReadOnly ? "r" : "mrw")
    }
    inputs.environment = variables.all
    inputs.command = try variables.expand(container.command)
    inputs.args = try variables.expand(container.args)
    return inputs
  }

  /// The last 4 KiB of what the container wrote to its termination log.
  package func terminationMessage(podUID: String, container: String, attempt: Int) async -> String {
    guard let directory = try? directory(of: podUID) else { return "" }
    let message = try? await performFileWork { () throws(PodEnvironmentError) in
      try directory.terminationMessage(container: container, attempt: attempt)
    }
    return message ?? ""
  }

  /// The logins to try, in order. A pull secret that can't be read is skipped, since the image may not need it.
  package func pullCredentials(of pod: Pod, image: String) async -> [RegistryCredential] {
    var keyring = RegistryKeyring()
    for reference in pod.spec.imagePullSecrets where !reference.name.isEmpty {
      // A pull is cancelled before its pod is torn down, and must not start the pod's watches again.
      guard !Task.isCancelled else { break }
      track(pod)
      let key = ObjectKey(namespace: pod.namespace, name: reference.name)
      let secret = try? await waitingForWatches { () throws(PodEnvironmentError) in
        try cache.get(Secret.self, key, isOptional: true)
      }
      guard let secret else {
        logger.warning(
          "cannot read an image pull secret", metadata: ["pod": "\(pod.key)", "secret": "\(key)"])
        continue
      }
      let known = keyring.problems.count
      keyring.add(secret)
      // A tenant decides how many there are.
      if let problem = keyring.problems.dropFirst(known).first {
        logger.warning(
          "ignoring a part of an image pull secret: \(problem)",
          metadata: ["pod": "\(pod.key)", "secret": "\(key)"])
      }
    }
    return keyring.credentials(for: image)
  }

  private static func hostsText(of pod: Pod, podIPs: [IPAddress], settings: Settings)
    throws(PodEnvironmentError)
    -> String?
  {
    if pod.spec.hostNetwork {
      let exists = stat(path: settings.hostsFile) != nil
      return HostsFile.text(of: pod, nodeFile: exists ? try PodDirectory.nodeFile(settings.hostsFile) : "")
    }
    return podIPs.isEmpty
      ? nil : HostsFile.text(of: pod, addresses: podIPs, clusterDomain: settings.clusterDomain)
  }

  private func environmentFiles(of container: Container, volumes: [String: ReadyVolume])
    async throws(PodEnvironmentError) -> [ContainerVariables.FileName: [UInt8]]
  {
    let names = container.env.compactMap { $0.valueFrom?.fileKeyRef.map(ContainerVariables.FileName.init) }
    guard !names.isEmpty else { return [:] }
    return try await performFileWork { () throws(PodEnvironmentError) in
      var files: [ContainerVariables.FileName: [UInt8]] = [:]
      // The limit is for all files together.
      var room = EnvironmentFile.maxBytes
      for name in names where files[name] == nil {
        guard let volume = volumes[name.volume] else {
          throw PodEnvironmentError("cannot find the volume \(goQuoted(name.volume)) of a fileKeyRef")
        }
        do throws(PodEnvironmentError) {
          files[name] = try OpenFile(path: volume.path).contents(of: try RelativePath(name.path), limit: room)
          room -= files[name]?.count ?? 0
        } catch {
          guard error.code == ENOENT else { throw error.prefixed("couldn't read env file") }
        }
      }
      return files
    }
  }
}
