import DeviceAllocation
import Foundation
import HTTP2
import KubeObject
import KubeTypes
import Logging
import NIOCore
import NIOPosix
import PluginRegistration
import PodEnvironment
import ProtobufRPC
import SwiftProtobuf
import Synchronization
import TestSupport
import Testing

@testable import DevicePlugins

@Suite final class DevicePluginsTests: Sendable {
  /// Sends its lists at once, and keeps the stream open.
  private struct ListingPlugin: CallRouter {
    private final class Stream: CallHandler {
      func received(_ message: ByteBuffer) {}
      func receivedEnd() {}
      func writable() {}
      func cancelled() {}
    }

    var lists: [[String]]
    private let unary = UnaryServer(methods: [
      "/v1beta1.DevicePlugin/GetDevicePluginOptions": UnaryServer.method { (_: PluginEmpty) in PluginOptions()
      }
    ])

    init(_ lists: [[String]]) { self.lists = lists }

    func handler(for call: any ServerCall) -> (any CallHandler)? {
      guard call.path.hasSuffix("/ListAndWatch") else { return unary.handler(for: call) }
      for ids in lists {
        var response = PluginListAndWatchResponse()
        response.devices = ids.map { id in .with { ($0.id, $0.health) = (id, "Healthy") } }
        call.send(ByteBuffer(bytes: (try? response.serializedBytes()) ?? [UInt8]()))
      }
      return Stream()
    }
  }

  private let gpu = "example.com/gpu"
  private let root = NSTemporaryDirectory() + "/devices-" + UUID().uuidString.prefix(8)
  private let loop = MultiThreadedEventLoopGroup.singleton.next()
  private let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
  private let inputs = Mutex<[String]>([])

  deinit { try? FileManager.default.removeItem(atPath: root) }

  private var delivered: [String] { inputs.withLock { $0 } }

  private func start() -> DevicePlugins {
    DevicePlugins(rootDirectory: root, on: loop, logger: logger) { [weak self] input in
      let text =
        switch input {
        case .restored(let checkpoint):
          checkpoint.isIncomplete ? "lost" : "restored \(checkpoint.resources.count)"
        case .listed(_, let list, _): list.healthyIDs.joined()
        case .disconnected: "gone"
        default: "\(input)"
        }
      self?.inputs.withLock { $0.append(text) }
    }
  }

  private func serve(_ name: String, _ lists: [[String]]) async throws -> (Plugin, GRPCServer) {
    let path = "\(root)/device-plugins/\(name)"
    let server = try await GRPCServer.bind(host: path, port: 0, group: loop, router: ListingPlugin(lists))
      .get()
    return (Plugin(socket: path, name: gpu, endpoint: path, supportedVersions: ["v1beta1"]), server)
  }

  @Test func `of a flood of lists the newest counts, and the end of the plugin is noticed`() async throws {
    let plugins = start()
    let (plugin, server) = try await serve("flood.sock", (0...2000).map { ["\($0)"] })

    try await plugins.register(plugin)
    try await eventually { delivered.last == "2000" }
    try await server.shutdown(within: .zero).get()

    try await eventually { delivered.last == "gone" }
    #expect(delivered.count < 100)
  }

  @Test func `an old instance that leaves does not take the new one's devices with it`() async throws {
    let plugins = start()
    let (old, oldServer) = try await serve("old.sock", [["a"]])
    let (new, newServer) = try await serve("new.sock", [["b"]])
    try await plugins.register(old)
    try await eventually { delivered.last == "a" }

    try await plugins.register(new)
    try await oldServer.shutdown(within: .zero).get()
    await plugins.deregister(old)

    try await eventually { delivered.last == "b" }
    #expect(delivered == ["lost", "a", "gone", "b"])
    try await newServer.shutdown(within: .zero).get()
  }

  @Test func `a start removes the plugins' sockets, and restores the checkpoint`() async throws {
    var checkpoint = DeviceCheckpoint()
    checkpoint.resources[gpu] = ["a"]
    start().submit(.save(checkpoint))
    try await eventually { delivered.count == 2 }
    let (_, server) = try await serve("gpu.sock", [])

    _ = start()

    #expect(delivered.last == "restored 1")
    let names = try FileManager.default.contentsOfDirectory(atPath: root + "/device-plugins")
    #expect(names == ["kubelet_internal_checkpoint"])
    try await server.shutdown(within: .zero).get()
  }

  @Test func `a damaged checkpoint counts as lost`() throws {
    try FileManager.default.createDirectory(
      atPath: root + "/device-plugins", withIntermediateDirectories: true)
    try Data("{".utf8).write(to: URL(fileURLWithPath: root + "/device-plugins/kubelet_internal_checkpoint"))

    _ = start()

    #expect(delivered == ["lost"])
  }

  @Test func `a directory that cannot be made fails only the containers that have devices`() async throws {
    try Data().write(to: URL(fileURLWithPath: root))
    let assignment = DeviceAssignment(container: "main", resource: gpu, devices: ["a": []], response: [])

    let plugins = start()

    #expect(delivered == ["lost"])
    #expect(try await plugins.prepare(ContainerDevices()) == ContainerEdits())
    await #expect(throws: DeviceFailure.self) { try await plugins.prepare(ContainerDevices([assignment])) }
  }

  @Test(arguments: [
    ["v1alpha", "a.sock", "example.com/gpu", "version"], ["v1beta1", "a.sock", "gpu", "resource name"],
    ["v1beta1", "../a.sock", "example.com/gpu", "endpoint"],
    ["v1beta1", "../\u{301}a.sock", "example.com/gpu", "endpoint"],
  ])
  func `a bad registration is refused with its reason`(fields: [String]) async throws {
    let plugins = start()
    let serving = Task { await plugins.run() }
    let channel = GRPCChannel(.unixSocket(root + "/device-plugins/kubelet.sock"), on: loop)
    let request = PluginRegisterRequest.with {
      ($0.version, $0.endpoint, $0.resourceName) = (fields[0], fields[1], fields[2])
    }

    let status = try await eventualValue {
      let status = await channel.stream("/v1beta1.Registration/Register", request, timeout: nil) { _ in }
      return status.code == .unavailable ? nil : status
    }

    #expect(status.code == .unknown && status.message.contains(fields[3]))
    channel.close()
    serving.cancel()
    await serving.value
  }

  @Test func `the pod resources API refuses requests beyond its rate`() async throws {
    let server = PodResourcesServer(rootDirectory: root) { PodResources(pods: [], devices: DeviceManager()) }
    let serving = Task { await server.run(on: loop, logger: logger) }
    let channel = GRPCChannel(.unixSocket(root + "/pod-resources/kubelet.sock"), on: loop)
    let list: @Sendable () async -> GRPCStatus.Code = {
      await channel.stream("/v1.PodResourcesLister/List", PluginEmpty(), timeout: nil) { _ in }.code
    }
    try await eventually { await list() == .ok }

    try await eventually {
      await withTaskGroup(of: GRPCStatus.Code.self) { group in
        for _ in 0..<30 { group.addTask(operation: list) }
        return await group.contains(.resourceExhausted)
      }
    }

    try await eventually { await list() == .ok }
    channel.close()
    serving.cancel()
    await serving.value
  }

  @Test func `where two plugins want the same name or path, the first has its way`() {
    let responses = ["first", "second"].map { name in
      PluginContainerResponse.with {
        $0.envs = ["SHARED": name, name: "1"]
        $0.mounts = [.with { ($0.containerPath, $0.hostPath) = ("/lib", name) }]
        $0.devices = [.with { ($0.containerPath, $0.hostPath) = ("/dev/x", name) }]
        $0.cdiDevices = [.with { $0.name = "example.com/gpu=all" }]
      }
    }

    let edits = ContainerEdits(responses)

    #expect(edits.environment == ["SHARED": "first", "first": "1", "second": "1"])
    #expect(edits.mounts.map(\.hostPath) == ["first"] && edits.devices.map(\.hostPath) == ["first"])
    #expect(edits.cdiDevices == ["example.com/gpu=all"])
  }

  @Test(arguments: [true, false])
  func `devices that only CDI names need a runtime that has it`(hasDeviceFile: Bool) throws {
    var response = PluginContainerResponse.with { $0.cdiDevices = [.with { $0.name = "example.com/gpu=0" }] }
    if hasDeviceFile { response.devices = [.with { ($0.containerPath, $0.hostPath) = ("/dev/x", "/dev/x") }] }

    let edits = ContainerEdits([response])

    try edits.check(runtimeIgnoresCDI: false)
    #expect(((try? edits.check(runtimeIgnoresCDI: true)) != nil) == hasDeviceFile)
  }
}
