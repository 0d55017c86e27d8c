internal import DeviceAllocation
internal import HTTP2
internal import NIOCore
internal import PluginRegistration
internal import ProtobufRPC
internal import SwiftProtobuf

/// The calls to one instance of a device plugin.
struct PluginConnection: Sendable {
  private static let service = "/v1beta1.DevicePlugin/"
  /// These two are upstream's.
  private static let connectTimeout = Duration.seconds(10)
  private static let preStartTimeout = Duration.seconds(30)
  /// Upstream waits for ever, and admits no other pod meanwhile.
  private static let allocationTimeout = Duration.seconds(120)
  /// A list can make the kubelet write the Node and pods, so only the newest of this period counts.
  private static let listPeriod = Duration.milliseconds(500)

  let endpoint: String
  let options: PluginOptions
  private let channel: GRPCChannel

  /// A plugin may register a moment before it listens.
  init(endpoint: String, on loop: any EventLoop) async throws {
    var limits = ClientLimits()
    limits.maxMessageBytes = 4 << 20
    let channel = GRPCChannel(.unixSocket(endpoint), on: loop, limits: limits)
    let deadline = ContinuousClock.now + Self.connectTimeout
    var options: PluginOptions?
    repeat {
      do {
        options =
          try await channel.call(
            Self.service + "GetDevicePluginOptions", PluginEmpty(), timeout: Self.connectTimeout)
          as PluginOptions
      } catch {
        channel.close()
        guard error.code == .unavailable, ContinuousClock.now < deadline else {
          throw DeviceFailure("failed to get device plugin options: \(Plugin.describe(error))")
        }
        try await Task.sleep(for: .milliseconds(100))
      }
    } while options == nil
    self.endpoint = endpoint
    self.channel = channel
    self.options = options ?? PluginOptions()
  }

  func close() { channel.close() }

  /// Passes on the plugin's lists until its stream ends or the task is cancelled, and returns why it ended.
  func watch(_ receive: (DeviceList) async -> Void) async -> String {
    let (messages, sink) = AsyncStream.makeStream(of: ByteBuffer.self, bufferingPolicy: .bufferingNewest(1))
    let stream = Task {
      defer { sink.finish() }
      return await channel.stream(Self.service + "ListAndWatch", PluginEmpty(), timeout: nil) {
        sink.yield($0)
      }
    }
    defer { stream.cancel() }
    var last: DeviceList?
    for await message in messages {
      guard let response: PluginListAndWatchResponse = GRPCChannel.decode(message) else {
        return "its list of devices is malformed"
      }
      let list = DeviceList(response)
      if exchange(&last, with: list) != list { await receive(list) }
      try? await Task.sleep(for: Self.listPeriod)
    }
    stream.cancel()
    return Plugin.describe(await stream.value)
  }

  func perform(_ operation: PluginCall.Operation) async -> PluginCall.Result {
    switch operation {
    case .prefer(let available, let required, let count):
      var container = PluginContainerPreferenceRequest()
      (container.available, container.mustInclude) = (available, required)
      container.allocationSize = Int32(clamping: count)
      let request = PluginPreferenceRequest.with { $0.containers = [container] }
      do {
        let response: PluginIDsOfContainers = try await channel.call(
          Self.service + "GetPreferredAllocation", request, timeout: Self.allocationTimeout)
        return .preferred(response.containers.first?.ids ?? [])
      } catch {
        return .failed("device plugin GetPreferredAllocation rpc failed with err: \(Plugin.describe(error))")
      }
    case .allocate(let ids):
      let request = PluginIDsOfContainers.with { $0.containers = [.with { $0.ids = ids }] }
      do {
        let response: PluginAllocateResponse = try await channel.call(
          Self.service + "Allocate", request, timeout: Self.allocationTimeout)
        guard let bytes: [UInt8] = try? response.containers.first?.serializedBytes() else {
          return .failed("no containers in the device plugin's response")
        }
        return .allocated(bytes)
      } catch {
        return .failed(Plugin.describe(error))
      }
    }
  }

  func preStart(_ ids: [String]) async throws(DeviceFailure) {
    let request = PluginIDs.with { $0.ids = ids }
    do {
      let _: PluginEmpty = try await channel.call(
        Self.service + "PreStartContainer", request, timeout: Self.preStartTimeout)
    } catch {
      throw DeviceFailure("device plugin PreStartContainer rpc failed with err: \(Plugin.describe(error))")
    }
  }
}

extension DeviceList {
  fileprivate init(_ response: PluginListAndWatchResponse) {
    let devices = response.devices.map { device in
      let nodes = Set(device.topology.nodes.map(\.id)).filter { $0 >= 0 }.sorted()
      return (device.id, Device(isHealthy: device.health == "Healthy", numaNodes: nodes))
    }
    self.init(Dictionary(devices) { _, last in last })
  }
}
