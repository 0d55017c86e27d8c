import CRI
import HTTP2
import Kubelet
import Logging
import NIOCore
import NIOPosix
import PodEnvironment
import Synchronization
import Testing

@testable import ContainerRuntime

@Suite(.timeLimit(.minutes(1))) struct RuntimeFailureTests {
  private let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }

  @Test(arguments: [false, true])
  func `a pod that cannot be read is reported once it can, and hides no other`(isListTooLarge: Bool)
    async throws
  {
    let isDamaged = Mutex(true)
    let fake = FakeRuntime { method, request throws(GRPCStatus) in
      if method == "Subscribe" { throw GRPCStatus(.unimplemented, "no events") }
      if method == "PodSandboxStatus", request.contains("bad"), isDamaged.withLock({ $0 }) {
        throw GRPCStatus(.unknown, "damaged")
      }
      guard method == "ListPodSandbox" else { return [] }
      if isListTooLarge, !request.contains("uid") { throw GRPCStatus(.resourceExhausted, "too large") }
      let uids = ["bad", "good"].filter { !request.contains("uid") || request.contains($0) }
      return uids.flatMap { uid -> [UInt8] in
        let metadata = FakeRuntime.field(2, uid.utf8)
        return FakeRuntime.field(1, FakeRuntime.field(1, uid.utf8) + FakeRuntime.field(2, metadata))
      }
    }
    let scratch = try Scratch(files: [
      "logs/default_web_bad/app/0.log": "", "logs/default_web_good/app/0.log": "",
    ])
    var settings = ContainerRuntime.Settings()
    (settings.rootDirectory, settings.cgroupMountPoint) = (scratch.path, scratch.path)
    settings.podLogsDirectory = scratch.path + "/logs"
    var own = PodEnvironment.Settings(nodeName: "node")
    own.rootDirectory = scratch.path
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    let environment = PodEnvironment(settings: own, client: nil, on: loop, logger: logger)
    let (lists, reporter) = AsyncStream<[String]>.makeStream()

    try await fake.serve { client in
      let runtime = ContainerRuntime(
        settings, client: client, environment: environment, on: loop, logger: logger
      ) {
        guard case .runtimePods(let pods) = $0 else { return }
        isDamaged.withLock { $0 = false }
        reporter.yield(pods.map { $0.state.sandbox?.id ?? "lost" })
      }
      let running = Task { await runtime.run() }
      var seen: [[String]] = []
      for await list in lists.prefix(2) { seen.append(list) }
      running.cancel()
      await running.value
      #expect(seen == [["good"], ["bad", "good"]])
    }
  }

  @Test func `a runtime that stops serving CRI is reported at once, with the remedy`() async throws {
    let isServing = Mutex(true)
    let fake = FakeRuntime { method, _ throws(GRPCStatus) in
      guard method != "Subscribe", isServing.withLock({ $0 }) else {
        throw GRPCStatus(.unimplemented, "unknown service")
      }
      return []
    }
    let scratch = try Scratch()
    var settings = ContainerRuntime.Settings()
    (settings.rootDirectory, settings.cgroupMountPoint) = (scratch.path, scratch.path)
    settings.podLogsDirectory = scratch.path + "/logs"
    var own = PodEnvironment.Settings(nodeName: "node")
    own.rootDirectory = scratch.path
    let loop = MultiThreadedEventLoopGroup.singleton.next()
    let environment = PodEnvironment(settings: own, client: nil, on: loop, logger: logger)
    let (problems, reporter) = AsyncStream<String?>.makeStream()

    try await fake.serve { client in
      let runtime = ContainerRuntime(
        settings, client: client, environment: environment, on: loop, logger: logger
      ) {
        guard case .runtimeStatus(let status) = $0 else { return }
        isServing.withLock { $0 = false }
        reporter.yield(status.runtimeProblem)
      }
      let running = Task { await runtime.run() }
      var seen: [Bool] = []
      for await problem in problems.prefix(2) { seen.append(problem?.contains("disabled_plugins") == true) }
      running.cancel()
      await running.value
      #expect(seen == [false, true])
    }
  }

  @Test(arguments: [false, true])
  func `an image that cannot be removed does not protect the others`(isListTooLarge: Bool) async throws {
    let removed = Mutex(0)
    let fake = FakeRuntime { method, request throws(GRPCStatus) in
      if method == "RemoveImage" {
        if request.contains("first") { throw GRPCStatus(.unknown, "in use") }
        removed.withLock { $0 += 1 }
      }
      if isListTooLarge, method == "ListContainers", !request.contains("uid") {
        throw GRPCStatus(.resourceExhausted, "too large")
      }
      guard method == "ListImages" else { return [] }
      return ["first", "second"].flatMap { FakeRuntime.field(1, FakeRuntime.field(1, $0.utf8)) }
    }

    let scratch = try Scratch()
    var settings = ContainerRuntime.Settings()
    (settings.rootDirectory, settings.podLogsDirectory) = (scratch.path, scratch.path)
    try scratch.write("", to: "default_web_u1/app/0.log")

    try await fake.serve { client in
      let images = ImageManager(client: client, settings: settings, logger: logger) { _ in }
      await images.collect(all: true, sandboxImage: nil)
    }

    #expect(removed.withLock { $0 } == 1)
  }
}
