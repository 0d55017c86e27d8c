internal import CRI

/// What the kubelet's API needs. A container's ID may have the runtime's name before it. A URL leads to the
/// runtime's streaming server, and is good for one use.
extension ContainerRuntime {
  package func logPath(containerID: String) async throws -> String {
    let id = ContainerRecord.bareID(containerID)
    if let known = records.values.lazy.compactMap({ $0.container(id) }).first { return known.logPath }
    return try await described { try await client.containerStatus(id).logPath }
  }

  /// False for an unknown ID.
  package func isRunning(containerID: String) async throws -> Bool {
    try await described {
      try await client.containerStatusIfPresent(ContainerRecord.bareID(containerID))?.state == .running
    }
  }

  package func execURL(
    containerID: String, command: [String], stdin: Bool, stdout: Bool, stderr: Bool, tty: Bool
  ) async throws -> String {
    var request = CRIExecRequest()
    request.id = ContainerRecord.bareID(containerID)
    request.cmd = command
    (request.stdin, request.stdout, request.stderr, request.tty) = (stdin, stdout, stderr && !tty, tty)
    return try await described { try await client.exec(request) }
  }

  package func attachURL(containerID: String, stdin: Bool, stdout: Bool, stderr: Bool, tty: Bool) async throws
    -> String
  {
    var request = CRIAttachRequest()
    request.id = ContainerRecord.bareID(containerID)
    (request.stdin, request.stdout, request.stderr, request.tty) = (stdin, stdout, stderr && !tty, tty)
    return try await described { try await client.attach(request) }
  }

  package func portForwardURL(podUID: String, ports: [Int]) async throws -> String {
    guard let sandbox = records[podUID]?.sandboxes.last else {
      throw RuntimeFailure("the pod has no sandbox")
    }
    var request = CRIPortForwardRequest()
    request.sandboxID = sandbox.id
    request.port = ports.map { Int32(clamping: $0) }
    return try await described { try await client.portForward(request) }
  }

  private func described<Value: Sendable>(_ body: () async throws -> Value) async throws(RuntimeFailure)
    -> Value
  {
    do {
      return try await body()
    } catch {
      throw RuntimeFailure(error)
    }
  }
}
