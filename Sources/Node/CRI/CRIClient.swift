package import HTTP2
package import NIOCore
package import ProtobufRPC
internal import SwiftProtobuf

/// A client of the Container Runtime Interface v1.
package final class CRIClient: Sendable {
  /// Is told of each call that has ended, by the name of its method.
  package typealias Observer = @Sendable (_ method: String, _ duration: Duration, _ hasFailed: Bool) -> Void

  private let observe: Observer
  private let channel: GRPCChannel
  private let timeout: Duration

  /// `timeout` bounds each call, beyond the time that the call itself allows, such as a grace period.
  package init(
    _ address: GRPCChannel.Address, on eventLoop: any EventLoop, timeout: Duration = .seconds(120),
    observe: @escaping Observer = { _, _, _ in }
  ) {
    self.observe = observe
    var limits = ClientLimits()
    // containerd cuts each of the two outputs of ExecSync at 16 MiB.
    limits.maxMessageBytes = 33 << 20
    channel = GRPCChannel(address, on: eventLoop, limits: limits)
    self.timeout = timeout
  }

  package func close() { channel.close() }

  // MARK: The runtime

  package func version() async throws(GRPCStatus) -> CRIVersionResponse {
    try await runtime("Version", CRIEmpty())
  }

  package func status(verbose: Bool = false) async throws(GRPCStatus) -> CRIStatusResponse {
    try await runtime("Status", CRIStatusRequest.with { $0.verbose = verbose })
  }

  package func runtimeConfig() async throws(GRPCStatus) -> CRIRuntimeConfigResponse {
    try await runtime("RuntimeConfig", CRIEmpty())
  }

  package func updateRuntimeConfig(podCIDRs: [String]) async throws(GRPCStatus) {
    var request = CRIUpdateRuntimeConfigRequest()
    request.runtimeConfig.networkConfig.podCidr = podCIDRs.joined(separator: ",")
    let _: CRIEmpty = try await runtime("UpdateRuntimeConfig", request)
  }

  /// Reports the ID of each container or sandbox whose main process exits, until the stream ends. This is
  /// containerd's own service: another runtime ends it at once, as unimplemented.
  package func watchExits(_ receive: @escaping @Sendable (String) -> Void) async -> GRPCStatus {
    let request = CRISubscribeRequest.with { $0.filters = [#"topic=="/tasks/exit",namespace=="k8s.io""#] }
    return await channel.stream("/containerd.services.events.v1.Events/Subscribe", request, timeout: nil) {
      guard let envelope: CRITaskExitEnvelope = GRPCChannel.decode($0) else { return }
      let exit = envelope.event.value
      if exit.processID == exit.containerID { receive(exit.containerID) }
    }
  }

  // MARK: Sandboxes

  package func runSandbox(_ config: CRISandboxConfig, handler: String) async throws(GRPCStatus) -> String {
    var request = CRIRunSandboxRequest()
    request.config = config
    request.runtimeHandler = handler
    let response: CRIIdentifier = try await runtime("RunPodSandbox", request, extraTime: timeout)
    return response.id
  }

  package func stopSandbox(_ id: String) async throws(GRPCStatus) { try await remove("StopPodSandbox", id) }

  package func removeSandbox(_ id: String) async throws(GRPCStatus) {
    try await remove("RemovePodSandbox", id)
  }

  package func sandboxStatus(_ id: String) async throws(GRPCStatus) -> CRISandboxStatusResponse.Status {
    let response: CRISandboxStatusResponse = try await runtime("PodSandboxStatus", identifier(id))
    return response.status
  }

  /// What the runtime tells beyond CRI. Under `info`, containerd and CRI-O have JSON with the sandbox's `pid`.
  package func sandboxInfo(_ id: String) async throws(GRPCStatus) -> [String: String] {
    let request = CRISandboxStatusRequest.with { ($0.id, $0.verbose) = (id, true) }
    return (try await runtime("PodSandboxStatus", request) as CRISandboxStatusResponse).info
  }

  package func listSandboxes(labels: [String: String] = [:]) async throws(GRPCStatus) -> [CRISandbox] {
    let request = CRIListSandboxesRequest.with { $0.filter.labelSelector = labels }
    let response: CRIListSandboxesResponse = try await runtime("ListPodSandbox", request)
    return response.items
  }

  // MARK: Containers

  package func createContainer(
    _ config: CRIContainerConfig, inSandbox id: String, _ sandbox: CRISandboxConfig
  ) async throws(GRPCStatus) -> String {
    var request = CRICreateContainerRequest()
    request.sandboxID = id
    request.config = config
    request.sandboxConfig = sandbox
    let response: CRIIdentifier = try await runtime("CreateContainer", request)
    return response.id
  }

  package func startContainer(_ id: String) async throws(GRPCStatus) {
    let _: CRIEmpty = try await runtime("StartContainer", identifier(id))
  }

  package func stopContainer(_ id: String, graceSeconds: Int64) async throws(GRPCStatus) {
    var request = CRIStopContainerRequest()
    request.id = id
    request.timeout = Self.bounded(graceSeconds)
    do {
      let _: CRIEmpty = try await runtime("StopContainer", request, extraTime: .seconds(request.timeout))
    } catch {
      guard error.code == .notFound else { throw error }
    }
  }

  package func removeContainer(_ id: String) async throws(GRPCStatus) {
    try await remove("RemoveContainer", id)
  }

  package func containerStatus(_ id: String) async throws(GRPCStatus) -> CRIContainerStatus {
    let response: CRIContainerStatusResponse = try await runtime("ContainerStatus", identifier(id))
    return response.status
  }

  package func listContainers(labels: [String: String] = [:]) async throws(GRPCStatus) -> [CRIContainer] {
    let request = CRIListContainersRequest.with { $0.filter.labelSelector = labels }
    let response: CRIListContainersResponse = try await runtime("ListContainers", request)
    return response.containers
  }

  package func updateResources(of id: String, to resources: CRIResources) async throws(GRPCStatus) {
    var request = CRIUpdateContainerResourcesRequest()
    request.id = id
    request.linux = resources
    let _: CRIEmpty = try await runtime("UpdateContainerResources", request)
  }

  package func reopenLog(of id: String) async throws(GRPCStatus) {
    let _: CRIEmpty = try await runtime("ReopenContainerLog", identifier(id))
  }

  package func containerStats() async throws(GRPCStatus) -> [CRIContainerStats] {
    let response: CRIListContainerStatsResponse = try await runtime("ListContainerStats", CRIEmpty())
    return response.stats
  }

  // MARK: Commands and streams

  /// Runs a command to its end. The output is standard output and then standard error, cut at `outputLimit` bytes.
  package func execSync(
    _ command: [String], in id: String, timeoutSeconds: Int64?, outputLimit: Int
  ) async throws(GRPCStatus) -> (exitCode: Int, output: String) {
    var request = CRIExecSyncRequest()
    request.id = id
    request.cmd = command
    request.timeout = Self.bounded(timeoutSeconds ?? 0)
    let response: CRIExecSyncResponse = try await runtime(
      "ExecSync", request, extraTime: timeoutSeconds == nil ? nil : .seconds(request.timeout))
    let output = Array(response.stdout.prefix(outputLimit)) + Array(response.stderr.prefix(outputLimit))
    return (Int(response.exitCode), String(decoding: output.prefix(outputLimit), as: UTF8.self))
  }

  package func exec(_ request: CRIExecRequest) async throws(GRPCStatus) -> String {
    (try await runtime("Exec", request) as CRIStreamURL).url
  }

  package func attach(_ request: CRIAttachRequest) async throws(GRPCStatus) -> String {
    (try await runtime("Attach", request) as CRIStreamURL).url
  }

  package func portForward(_ request: CRIPortForwardRequest) async throws(GRPCStatus) -> String {
    (try await runtime("PortForward", request) as CRIStreamURL).url
  }

  // MARK: Images

  /// Nil if the image is not on the node.
  package func imageStatus(_ name: String) async throws(GRPCStatus) -> CRIImage? {
    let request = CRIImageRequest.with { $0.image.image = name }
    let response: CRIImageStatusResponse = try await images("ImageStatus", request)
    return response.hasImage ? response.image : nil
  }

  package func listImages() async throws(GRPCStatus) -> [CRIImage] {
    (try await images("ListImages", CRIEmpty()) as CRIListImagesResponse).images
  }

  /// Has no deadline, and not every runtime gives up a stalled pull, so the caller must.
  /// Returns the image's ID or digest.
  package func pullImage(_ request: CRIPullImageRequest) async throws(GRPCStatus) -> String {
    (try await call("ImageService", "PullImage", request, timeout: nil) as CRIIdentifier).id
  }

  package func removeImage(_ id: String) async throws(GRPCStatus) {
    let _: CRIEmpty = try await images("RemoveImage", CRIImageRequest.with { $0.image.image = id })
  }

  package func imageFilesystem() async throws(GRPCStatus) -> CRIFilesystemUsage? {
    (try await images("ImageFsInfo", CRIEmpty()) as CRIImageFsInfoResponse).imageFilesystems.first
  }

  // MARK: Calls

  /// Keeps a pod's number of seconds within what a deadline in nanoseconds can hold.
  private static func bounded(_ seconds: Int64) -> Int64 { min(max(seconds, 0), Int64(Int32.max)) }

  private func identifier(_ id: String) -> CRIIdentifier { .with { $0.id = id } }

  /// A call that has reached its goal if its object is gone.
  private func remove(_ method: String, _ id: String) async throws(GRPCStatus) {
    do {
      let _: CRIEmpty = try await runtime(method, identifier(id))
    } catch {
      guard error.code == .notFound else { throw error }
    }
  }

  private func runtime<Response: Message>(
    _ method: String, _ request: some Message, extraTime: Duration? = .zero
  ) async throws(GRPCStatus) -> Response {
    try await call("RuntimeService", method, request, timeout: extraTime.map { $0 + timeout })
  }

  private func images<Response: Message>(
    _ method: String, _ request: some Message
  ) async throws(GRPCStatus) -> Response {
    try await call("ImageService", method, request, timeout: timeout)
  }

  private func call<Response: Message>(
    _ service: String, _ method: String, _ request: some Message, timeout: Duration?
  ) async throws(GRPCStatus) -> Response {
    let start = ContinuousClock.now
    var hasFailed = true
    defer { observe(method, .now - start, hasFailed) }
    let response: Response = try await channel.call(
      "/runtime.v1.\(service)/\(method)", request, timeout: timeout)
    hasFailed = false
    return response
  }
}
