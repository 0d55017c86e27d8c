internal import HTTP2
package import Logging
package import NIOCore
internal import ProtobufRPC
internal import SwiftProtobuf
internal import Timing

/// Registers each plugin that puts a socket into `plugins_registry` with the handler of its type.
///
/// Each socket has a task of its own, so one that hangs holds up no other.
package struct PluginWatcher: Sendable {
  private struct Refusal: Error, CustomStringConvertible {
    var description: String
  }

  private static let scanPeriod = TimeAmount.seconds(30)
  private static let timeout = Duration.seconds(10)
  private static let backoff = Backoff(initial: .milliseconds(250), maximum: .seconds(30))

  private let directory: String
  private let handlers: [String: any PluginHandler]
  private let loop: any EventLoop
  private let logger: Logger

  /// The keys of `handlers` are types of plugins: `CSIPlugin`, `DevicePlugin`.
  package init(
    directory: String, handlers: [String: any PluginHandler], on loop: any EventLoop, logger: Logger
  ) {
    self.directory = directory
    self.handlers = handlers
    self.loop = loop
    self.logger = logger
  }

  /// Runs until it is cancelled. Plugins then stay registered, as their volumes and devices stay in use.
  package func run() async {
    var sessions: [PluginSocket: Task<(Plugin, any PluginHandler)?, Never>] = [:]
    var removals: [String: Task<Void, Never>] = [:]
    await PluginSocket.follow(directory, atLeastEvery: Self.scanPeriod, on: loop) { present in
      for (socket, session) in sessions where !present.contains(socket) {
        sessions[socket] = nil
        session.cancel()
        removals[socket.path] = Task {
          guard let (plugin, handler) = await session.value else { return }
          await handler.deregister(plugin)
          logger.info("the plugin \(plugin.name) has left", metadata: ["socket": "\(socket.path)"])
        }
      }
      for socket in present where sessions[socket] == nil {
        sessions[socket] = Task { [removal = removals[socket.path]] in
          await removal?.value
          return await keepRegistering(socket.path)
        }
        removals[socket.path] = nil
      }
      // Plugins with a new name at each start would otherwise fill it.
      if removals.count > 1024 { removals = [:] }
    }
    for session in sessions.values { session.cancel() }
  }

  private func keepRegistering(_ socket: String) async -> (Plugin, any PluginHandler)? {
    var (failures, lastProblem) = (0, "")
    while !Task.isCancelled {
      do { return try await register(socket) } catch {
        let problem = Plugin.describe(error)
        if problem != lastProblem, !Task.isCancelled {
          lastProblem = problem
          logger.warning(
            "cannot register a plugin, and keeps trying",
            metadata: ["socket": "\(socket)", "error": "\(lastProblem)"])
        }
      }
      failures += 1
      try? await Task.sleep(for: Self.backoff.delay(afterFailures: failures))
    }
    return nil
  }

  private func register(_ socket: String) async throws -> (Plugin, any PluginHandler) {
    let channel = GRPCChannel(.unixSocket(socket), on: loop)
    defer { channel.close() }
    let info: RegistrationInfo = try await channel.call(
      "/pluginregistration.Registration/GetInfo", RegistrationEmpty(), timeout: Self.timeout)
    let plugin = Plugin(
      socket: socket, name: info.name, endpoint: info.endpoint.isEmpty ? socket : info.endpoint,
      supportedVersions: info.supportedVersions)
    guard let handler = handlers[info.type] else {
      let refusal = Refusal(description: "this kubelet takes no plugins of type \(info.type.prefix(64))")
      try? await notify(channel, of: refusal)
      throw refusal
    }
    do { try await handler.register(plugin) } catch {
      try? await notify(channel, of: error)
      throw error
    }
    do { try await notify(channel, of: nil) } catch {
      await Task { await handler.deregister(plugin) }.value
      throw error
    }
    logger.info("registered the plugin \(plugin.name)", metadata: ["socket": "\(socket)"])
    return (plugin, handler)
  }

  private func notify(_ channel: GRPCChannel, of error: (any Error)?) async throws {
    var status = RegistrationStatus()
    status.pluginRegistered = error == nil
    status.error = error.map { "RegisterPlugin error -- \($0)" } ?? ""
    let _: RegistrationEmpty = try await channel.call(
      "/pluginregistration.Registration/NotifyRegistrationStatus", status, timeout: Self.timeout)
  }
}
