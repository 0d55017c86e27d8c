import Foundation
import Images
import KubeObject
import KubeTypes
import Kubelet
import Logging
import NIOCore
import NIOPosix
import PodEnvironment
import Synchronization
import TestSupport
import Testing

@testable import ContainerRuntime

/// A `ContainerRuntime` on a real containerd, which has its own network, mounts and processes, and a registry on its
/// loopback. The namespaces end when their shell's standard input does, so nothing outlives the test.
final class TestNode: Sendable {
  private static let pluginDirectory = ProgramDirectories.all.map { $0 + "/../lib/cni" }.first {
    Files.exists($0 + "/bridge")
  }
  static let isPossible =
    getuid() == 0 && pluginDirectory != nil
    && ["containerd", "ctr", "runc", "busybox", "unshare", "ip"].allSatisfy {
      ProgramDirectories.path(of: $0) != nil
    }

  /// The registry's only image, for the user `me` with the password `secret`.
  static let privateImage = "127.0.0.1:5000/private:1.json"

  let scratch: Scratch
  let runtime: ContainerRuntime
  let cgroups = CgroupTree(mountPoint: "/sys/fs/cgroup")
  let cgroupRoot: String
  private let commands = Pipe()
  private let inbox = Inbox()

  private final class Inbox: Sendable {
    let inputs = Mutex<[Kubelet.Input]>([])
  }

  static func with(_ body: (TestNode) async throws -> Void) async throws {
    let node = try TestNode()
    let shell = Process()
    shell.executableURL = URL(fileURLWithPath: ProgramDirectories.path(of: "unshare") ?? "")
    shell.arguments = [
      "-n", "-m", "-p", "-f", "--propagation", "private", "--kill-child", "--mount-proc", "sh", "init",
    ]
    shell.currentDirectoryURL = URL(fileURLWithPath: node.scratch.path)
    shell.environment = ["PATH": ProgramDirectories.all.joined(separator: ":")]
    shell.standardInput = node.commands
    try shell.run()
    let running = Task { await node.runtime.run() }
    var failure: (any Error)?
    do {
      try await body(node)
    } catch let timeout as PollingTimeout {
      let log = node.scratch.text("containerd.log")?.suffix(600) ?? ""
      failure = RuntimeFailure("\(timeout); containerd's log ends with: \(log)")
    } catch {
      failure = error
    }
    running.cancel()
    await running.value
    try node.commands.fileHandleForWriting.close()
    try await eventually { !shell.isRunning }
    try await eventualValue { try? node.cgroups.remove(node.cgroupRoot) }
    if let failure { throw failure }
  }

  private init() throws {
    scratch = try Scratch()
    let path = scratch.path
    try scratch.write(Self.initScript, to: "init")
    try scratch.write(Self.configuration(in: path), to: "containerd.toml")
    try scratch.write(Self.network, to: "cni/10-pods.conflist")
    cgroupRoot = String(path.dropFirst("/tmp".count))
    var settings = ContainerRuntime.Settings()
    settings.socket = "unix://\(path)/cri.sock"
    settings.rootDirectory = path + "/kubelet"
    settings.podLogsDirectory = path + "/pods"
    settings.containerLogsDirectory = path + "/containers"
    settings.cgroupRoot = cgroupRoot
    settings.containerLogMaxBytes = 4096
    settings.housekeepingInterval = .milliseconds(500)
    var environment = PodEnvironment.Settings(nodeName: "node")
    environment.rootDirectory = settings.rootDirectory
    environment.resolvConf = ""
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
    runtime = ContainerRuntime(
      settings, environment: PodEnvironment(settings: environment, client: nil, on: loop, logger: logger),
      on: loop,
      logger: logger
    ) { [inbox] input in inbox.inputs.withLock { $0.append(input) } }
  }

  /// Returns the pods that the runtime reports once it has connected.
  @discardableResult
  func startContainerd() async throws -> [RuntimePod] {
    try shell("containerd --config containerd.toml >>containerd.log 2>&1 &")
    let pods = try await next { if case .runtimePods(let pods) = $0 { pods } else { nil } }
    try await ImageStore(endpoint: scratch.path + "/cri.sock").installBuiltInImages()
    for image in [BuiltInImages.pause, BuiltInImages.demo] {
      try await eventually(timeout: .seconds(60)) { try await runtime.images.find(image) != nil }
    }
    return pods
  }

  func killContainerd() throws { try shell("kill -9 $!; wait $! 2>/dev/null || true") }

  /// Runs a command in containerd's namespaces, without waiting for it.
  func shell(_ command: String) throws {
    try commands.fileHandleForWriting.write(contentsOf: Data("\(command)\n".utf8))
  }

  func call(_ operation: RuntimeCall.Operation, _ pod: Pod, container: String = "") async throws
    -> RuntimeResult
  {
    runtime.submit(RuntimeCall(pod: pod, container: container, operation: operation))
    return try await next {
      if case .runtimeResult(let result) = $0, result.call.container == container { result } else { nil }
    }
  }

  @discardableResult
  func succeed(_ operation: RuntimeCall.Operation, _ pod: Pod, container: String = "") async throws
    -> RuntimeResult
  {
    let result = try await call(operation, pod, container: container)
    try #require(result.error == nil)
    return result
  }

  func runSandbox(_ pod: Pod, attempt: Int = 0) async throws -> Sandbox {
    try await succeed(.setUpVolumes, pod)
    return try #require(
      try await succeed(.runSandbox(attempt: attempt, handler: "", podCIDRs: []), pod).state.sandbox)
  }

  /// Returns the ID.
  func create(_ name: String, of pod: Pod, in sandbox: Sandbox) async throws -> String {
    let container = try #require(PodContainer.all(of: pod).first { $0.name == name })
    let image = try #require(try await succeed(.findImage(container.spec), pod).image)
    let created = try await succeed(
      .createContainer(container, sandboxID: sandbox.id, attempt: 0, imageID: image.id), pod)
    return try #require(created.state.containers.first { $0.name == name }).id
  }

  func run(_ name: String, of pod: Pod, in sandbox: Sandbox) async throws -> String {
    let id = try await create(name, of: pod, in: sandbox)
    try await succeed(.startContainer(id: id), pod)
    return id
  }

  /// Takes the first input for which `match` has a value.
  func next<Value: Sendable>(_ match: (Kubelet.Input) -> Value?) async throws -> Value {
    try await eventualValue(timeout: .seconds(60)) {
      inbox.inputs.withLock { inputs in
        inputs.firstIndex { match($0) != nil }.flatMap { match(inputs.remove(at: $0)) }
      }
    }
  }

  /// busybox's web server chooses the content type by the name, so the image's tag ends in `.json`.
  private static let initScript = #"""
    set -e
    mount -t tmpfs tmpfs /run
    ip link set lo up
    mkdir -p www/v2/private/blobs www/v2/private/manifests
    put() { digest=sha256:$(sha256sum "$2" | cut -c-64); cp "$2" "www/v2/private/$1/$digest"; }
    describe() { put blobs "$1"; echo "{\"mediaType\": \"application/vnd.oci.image.$2\", \"digest\": \"$digest\", \"size\": $(wc -c <"$1")}"; }
    tar cf layer init
    put blobs layer
    echo "{\"os\": \"linux\", \"architecture\": \"$(uname -m)\", \"rootfs\": {\"type\": \"layers\", \"diff_ids\": [\"$digest\"]}}" >config
    echo "{\"schemaVersion\": 2, \"config\": $(describe config config.v1+json), \"layers\": [$(describe layer layer.v1.tar)]}" >manifest
    put manifests manifest
    cp manifest www/v2/private/manifests/1.json
    printf '.json:application/vnd.oci.image.manifest.v1+json\n/v2/private:me:secret\n' >httpd.conf
    busybox httpd -p 127.0.0.1:5000 -h www -c "$PWD/httpd.conf"
    while read -r command; do eval "$command" </dev/null; done
    """#

  private static func configuration(in path: String) -> String {
    """
    version = 2
    root = "\(path)/root"
    state = "/run/containerd"
    grpc.address = "\(path)/cri.sock"
    plugins."io.containerd.internal.v1.opt".path = "\(path)/opt"
    [plugins."io.containerd.grpc.v1.cri"]
    sandbox_image = "\(BuiltInImages.pause)"
    restrict_oom_score_adj = true
    cni = {bin_dir = "\(TestNode.pluginDirectory ?? "")", conf_dir = "\(path)/cni"}
    """
  }

  private static let network = """
    {"cniVersion": "1.0.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "cni0",
     "ipam": {"type": "host-local", "dataDir": "/run/ipam", "ranges": [[{"subnet": "10.244.1.0/24"}]]}}]}
    """
}
