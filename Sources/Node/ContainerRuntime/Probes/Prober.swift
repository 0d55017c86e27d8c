internal import CRI
internal import HTTP
internal import HTTP2
internal import KubeObject
internal import KubeTypes
internal import Kubelet
internal import NIOCore
internal import NIOPosix
internal import PodEnvironment
internal import Sockets

/// Runs the probes and hooks of one container. A failure has the reason `probeError` if it says nothing about the container.
struct Prober: Sendable {
  static let maxOutputBytes = 10 << 10

  let client: CRIClient
  let eventLoop: any EventLoop
  let userAgent: String
  let container: Container
  let containerID: String
  let podIP: IPAddress?

  /// Returns the warning of a probe that has succeeded, if it has one.
  func probe(_ probe: Probe) async throws -> String? {
    let seconds = Int64(Int32(clamping: max(probe.timeoutSeconds, 1)))
    if let action = probe.exec {
      try await exec(probe: action.command, timeoutSeconds: seconds)
    } else if let action = probe.httpGet {
      return try await http(probe: action, timeout: .seconds(seconds))
    } else if let action = probe.tcpSocket {
      try await tcp(host: host(action.host), port: port(action.port), timeout: .seconds(seconds))
    } else if let action = probe.grpc {
      try await grpc(action, timeout: .seconds(seconds))
    } else {
      throw RuntimeFailure("the probe has no handler", reason: .probeError)
    }
    return nil
  }

  func run(hook: LifecycleHandler, timeout: Duration?) async throws {
    try await withTimeout(timeout) {
      if let action = hook.exec {
        let (code, output) = try await client.execSync(
          action.command, in: containerID, timeoutSeconds: nil, outputLimit: Self.maxOutputBytes)
        guard code == 0 else {
          throw RuntimeFailure(
            "command '\(action.command.joined(separator: " "))' exited with \(code): \(output)")
        }
      } else if let action = hook.httpGet {
        try await http(hook: action)
      } else if let action = hook.sleep {
        guard (try? await Task.sleep(for: .seconds(bounded: .seconds(action.seconds)))) != nil else {
          throw RuntimeFailure("container terminated before sleep hook finished")
        }
      } else {
        throw RuntimeFailure("the hook has no handler of the kinds exec, httpGet and sleep")
      }
    }
  }

  // MARK: Handlers

  private func exec(probe given: [String], timeoutSeconds: Int64) async throws {
    let variables = Dictionary(container.env.map { ($0.name, $0.value) }) { _, last in last }
    let command = try given.map { word in try VariableExpansion.expand(word) { variables[$0] } }
    let result: (exitCode: Int, output: String)
    do {
      result = try await client.execSync(
        command, in: containerID, timeoutSeconds: timeoutSeconds, outputLimit: Self.maxOutputBytes)
    } catch {
      guard error.code == .deadlineExceeded else { throw RuntimeFailure(error, reason: .probeError) }
      let text = command.joined(separator: " ").debugDescription
      throw RuntimeFailure("command timed out: \(text) timed out after \(timeoutSeconds)s")
    }
    guard result.exitCode == 0 else { throw RuntimeFailure(result.output) }
  }

  private func http(probe action: HTTPGetAction, timeout: Duration) async throws -> String? {
    let url = try url(action)
    let getter = HTTPGetter(eventLoop: eventLoop, userAgent: userAgent)
    let response: HTTPGetter.Response
    do {
      response = try await withTimeout(timeout) { try await getter.get(url, headers: action.httpHeaders) }
    } catch {
      throw Self.failure(error, getting: url)
    }
    guard (200..<400).contains(response.status) else {
      throw RuntimeFailure("HTTP probe failed with statuscode: \(response.status)")
    }
    return response.status < 300 ? nil : "Probe terminated redirects, Response body: \(response.body)"
  }

  /// Any response will do. As upstream, a server that turns out not to speak TLS is asked again without it.
  private func http(hook action: HTTPGetAction) async throws {
    var url = try url(action)
    let getter = HTTPGetter(eventLoop: eventLoop, userAgent: "kube-lifecycle" + userAgent.drop { $0 != "/" })
    do {
      do {
        _ = try await getter.get(url, headers: action.httpHeaders)
      } catch WebError.tls where url.isSecure {
        url.isSecure = false
        _ = try await getter.get(
          url, headers: action.httpHeaders.filter { $0.name.lowercased() != "authorization" })
      }
    } catch {
      throw Self.failure(error, getting: url)
    }
  }

  private func tcp(host: String, port: Int, timeout: Duration) async throws {
    do {
      let channel = try await ClientBootstrap(group: eventLoop).connectTimeout(TimeAmount(timeout))
        .connect(host: host, port: port).get()
      channel.close(promise: nil)
    } catch {
      throw RuntimeFailure("dial tcp \(host):\(port): \(ConnectionFailure(error).goText ?? "\(error)")")
    }
  }

  private func grpc(_ action: GRPCAction, timeout: Duration) async throws {
    let (host, port) = (try host(""), try port(.int(action.port)))
    let status: CRIHealthCheckResponse.Status
    do {
      status = try await withTimeout(timeout) {
        try await HealthCheck.run(
          service: action.service ?? "", host: host, port: port, userAgent: userAgent, timeout: timeout,
          on: eventLoop)
      }
    } catch let error as GRPCStatus where error.code == .unimplemented {
      throw RuntimeFailure(
        "error: this server does not implement the grpc health protocol (grpc.health.v1.Health): \(error.message)"
      )
    } catch let error as GRPCStatus where error.code != .deadlineExceeded {
      throw RuntimeFailure("error: health rpc probe failed: \(error.message)")
    } catch {
      throw RuntimeFailure("timeout: health rpc did not complete within \(timeout.secondsRoundedUp)s")
    }
    guard status != .serving else { return }
    let name =
      status == .notServing ? "NOT_SERVING" : status == .serviceUnknown ? "SERVICE_UNKNOWN" : "UNKNOWN"
    throw RuntimeFailure("service unhealthy (responded with \"\(name)\")")
  }

  // MARK: Targets

  private func url(_ action: HTTPGetAction) throws(RuntimeFailure) -> ProbeURL {
    ProbeURL(
      isSecure: action.scheme == "HTTPS", host: try host(action.host), port: try port(action.port),
      path: action.path)
  }

  private func host(_ given: String) throws(RuntimeFailure) -> String {
    guard let host = given.isEmpty ? podIP?.text : given else {
      throw RuntimeFailure("the pod has no IP address", reason: .probeError)
    }
    guard host.utf8.allSatisfy({ (33...126).contains($0) }) else {
      throw RuntimeFailure("invalid host \(host.debugDescription)", reason: .probeError)
    }
    return host
  }

  private func port(_ given: IntOrString?) throws(RuntimeFailure) -> Int {
    var number = 0
    switch given {
    case .int(let value): number = value
    case .string(let name):
      guard let value = container.ports.first(where: { $0.name == name })?.containerPort ?? Int(name) else {
        throw RuntimeFailure("the container has no port named \"\(name)\"", reason: .probeError)
      }
      number = value
    case nil: break
    }
    guard (1...65535).contains(number) else {
      throw RuntimeFailure("invalid port number: \(number)", reason: .probeError)
    }
    return number
  }

  private static func failure(_ error: any Error, getting url: ProbeURL) -> RuntimeFailure {
    let cause =
      switch error {
      case WebError.connect(let failure): failure.goText ?? failure.description
      case WebError.disconnected: "the connection was closed before the response"
      case WebError.tls(let text), WebError.malformed(let text): text
      default: "\(error)"
      }
    return RuntimeFailure("Get \"\(url)\": \(cause)")
  }
}
