import CRI
import Images
import KubeObject
import KubeTypes
import Kubelet
import PodEnvironment
import TestSupport
import Testing

@testable import ContainerRuntime

@Suite(.enabled(if: TestNode.isPossible, "needs root, containerd, runc, the CNI plugins and busybox"))
struct ContainerdTests {
  private func container(_ name: String, script: String, _ more: String = "") -> String {
    """
    {name: \(name), image: localhost/tern-demo, command: [sh, -c, '\(script)'],
     terminationMessagePath: /dev/termination-log, \(more)}
    """
  }

  private func exec(_ script: String, timeoutSeconds: Int = 60) throws -> Probe {
    try parse("{timeoutSeconds: \(timeoutSeconds), exec: {command: [sh, -c, '\(script)']}}")
  }

  @Test func `a pod runs as specified, is measured and resized, and leaves nothing`() async throws {
    func pod(cpu: String, memory: String) throws -> Pod {
      let app = container(
        "app", script: "seq 1000; exec sleep 600",
        """
        env: [{name: GREETING, value: hello}], resources: {requests: {cpu: 50m}, limits: {cpu: \(cpu), memory: \(memory)}},
        securityContext: {readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, seccompProfile: {type: RuntimeDefault}}
        """)
      return try makePod(
        """
        securityContext: {runAsUser: 7, runAsGroup: 8, fsGroup: 9, sysctls: [{name: kernel.shm_rmid_forced, value: "1"}]},
        containers: [\(app)], ephemeralContainers: [\(container("debug", script: "ps; exit 1",
          "targetContainerName: app, terminationMessagePolicy: FallbackToLogsOnError"))]
        """)
    }
    try await TestNode.with { node in
      try await node.startContainerd()
      let small = try pod(cpu: "500m", memory: "64Mi")
      let sandbox = try await node.runSandbox(small)
      let id = try await node.run("app", of: small, in: sandbox)
      func output(_ script: String) async throws -> String? {
        try await node.call(.probe(id: id, .readiness, exec(script + "; exit 1")), small, container: "app")
          .error
      }

      #expect(sandbox.isReady && sandbox.addresses.map(\.text) == ["10.244.1.2"])
      let facts = try await output(
        "echo $(GREETING) `id -u` `id -G` `hostname` `cat /proc/sys/kernel/shm_rmid_forced` `grep -E \"^(NoNew|Seccomp:)\" /proc/1/status`; touch /tmp/a"
      )
      #expect(facts == "hello 7 8 9 web 1 NoNewPrivs: 1 Seccomp: 2\ntouch: /tmp/a: Read-only file system\n")
      #expect(
        try await node.runtime.execURL(
          containerID: id, command: ["id"], stdin: false, stdout: true, stderr: true, tty: true
        ).hasPrefix("http://"))

      _ = try await node.run("debug", of: small, in: sandbox)
      let exit = try await eventualValue { await node.runtime.records["u1"]?.state.containers.last?.exit }
      #expect(exit.code == 1 && exit.message.contains("sleep 600"))
      try await eventually { node.scratch.names(in: "pods/default_web_u1/app").count >= 2 }
      #expect(node.scratch.names(in: "containers").first?.hasPrefix("web_default_app-") == true)

      let large = try pod(cpu: "1", memory: "128Mi")
      for (pod, bytes) in [(large, 128 << 20), (small, 64 << 20)] {
        try await node.succeed(.resize([(id, pod.spec.containers[0])]), pod)
        let usage = try #require(await node.runtime.usage(onlyCPUAndMemory: false).pods.first)
        for memory in [usage.memory, usage.containers.first?.memory] {
          #expect(memory.map { $0.workingSetBytes + ($0.availableBytes ?? 0) } == bytes)
        }
      }
      let tiny = try pod(cpu: "1", memory: "4Ki")
      #expect(
        try await node.call(.resize([(id, tiny.spec.containers[0])]), tiny).error?.contains(
          "below current usage") == true)

      let stopped = try await node.succeed(.stopContainer(id: id, timeout: .zero), small)
      #expect(stopped.state.containers.first?.exit?.code == 137)
      #expect(try await node.succeed(.stopSandbox(id: sandbox.id), small).state.sandbox?.addresses == [])
      #expect(try await node.succeed(.removeSandboxes, small).state == PodRuntimeState())
      #expect(["pods", "containers", "kubelet/pods"].flatMap(node.scratch.names) == [])
      #expect(!node.cgroups.exists(node.cgroupRoot + "/kubepods/burstable/podu1"))
    }
  }

  @Test func `containers outlive containerd, and their exits are reported`() async throws {
    let waiter = container(
      "waiter", script: "until [ -e /tmp/end ]; do sleep 0.05; done; printf bye >/dev/termination-log; exit 3"
    )
    let pod = try makePod(
      "containers: [\(waiter), {name: broken, image: localhost/tern-demo, command: [nothing]}]")
    try await TestNode.with { node in
      let down = try await node.next { if case .runtimeStatus(let status) = $0 { status } else { nil } }
      #expect(down.runtimeProblem != nil)
      try await node.startContainerd()
      let sandbox = try await node.runSandbox(pod)
      let id = try await node.run("waiter", of: pod, in: sandbox)
      let failed = try await node.call(.startContainer(id: node.create("broken", of: pod, in: sandbox)), pod)
      #expect(failed.error != nil && failed.state.containers.first?.exit?.reason == "StartError")

      try node.killContainerd()
      let away = try await eventualValue {
        let result = try await node.call(.inspect, pod)
        return result.error == nil ? nil : result
      }
      #expect(away.state == failed.state)
      #expect(
        try await node.startContainerd() == [
          RuntimePod(uid: "u1", namespace: "default", name: "web", state: failed.state)
        ])

      let slow = try await node.call(.probe(id: id, .liveness, exec("exec sleep 60", timeoutSeconds: 1)), pod)
      #expect(slow.error?.hasPrefix("command timed out") == true && slow.errorReason == nil)
      async let hook = node.call(
        .runHook(id: id, .preStop, parse("{sleep: {seconds: 600}}"), timeout: nil), pod, container: "waiter")
      _ = try await node.call(.probe(id: id, .readiness, exec("touch /tmp/end")), pod)
      let ended = try await hook
      #expect(ended.error == "container terminated before sleep hook finished")
      #expect(ended.state.containers.last?.exit.map { "\($0.code) \($0.message)" } == "3 bye")
    }
  }

  @Test func `a sandbox that dies is reported, and goes with its last container`() async throws {
    let app = container("app", script: "exec sleep 600")
    let pod = try makePod("hostNetwork: true, containers: [\(app)]")
    try await TestNode.with { node in
      try await node.startContainerd()
      let first = try await node.runSandbox(pod)
      let id = try await node.run("app", of: pod, in: first)
      try node.shell("ctr -a cri.sock -n k8s.io tasks kill -s KILL \(first.id)")

      _ = try await node.next { input -> PodRuntimeState? in
        switch input {
        case .runtimeChanged(_, let state): state.sandbox?.isReady == false ? state : nil
        default: nil
        }
      }
      try await node.succeed(.stopSandbox(id: first.id), pod)
      let second = try await node.runSandbox(pod, attempt: 1)
      try await node.succeed(.removeContainer(id: id), pod)

      #expect(second.attempt == 1 && second.isReady && second.addresses == [])
      #expect(await node.runtime.records["u1"]?.sandboxes.map(\.id) == [second.id])
      #expect(node.scratch.names(in: "containers") == [])
    }
  }

  @Test func `an image is pulled with the credential that works, and only such an image is collected`()
    async throws
  {
    try await TestNode.with { node in
      try await node.startContainerd()
      let images = node.runtime.images
      let (wrong, right) = (
        PullCredential(RegistryCredential(username: "me", password: "no")),
        PullCredential(RegistryCredential(username: "me", password: "secret"))
      )

      let refusal = await #expect(throws: RuntimeFailure.self) {
        try await images.pull(TestNode.privateImage, credentials: [wrong], sandbox: CRISandboxConfig())
      }
      let (pulled, _) = try await images.pull(
        TestNode.privateImage, credentials: [wrong, right], sandbox: CRISandboxConfig())
      let (imported, _) = try await images.pull(
        "localhost/tern-demo", credentials: [], sandbox: CRISandboxConfig())

      #expect(refusal?.reason == .errImagePull)
      #expect(pulled.names.contains(TestNode.privateImage) && imported.names.contains(BuiltInImages.demo))
      let settings = await node.runtime.settings
      let reloaded = ImageManager(
        client: node.runtime.client, settings: settings, logger: node.runtime.logger
      ) { _ in }
      for manager in [images, reloaded] {
        for name in pulled.names + [pulled.id, String(pulled.id.prefix(20))] {
          let found = try await manager.find(name) { [wrong] }
          #expect(found == nil, "\(name)")
        }
        for name in pulled.names {
          let found = try await manager.find(name) { [wrong, right] }
          #expect(found?.id == pulled.id, "\(name)")
        }
      }
      // A kubelet that has just started has no claims on images.
      let restarted = ImageManager(
        client: node.runtime.client, settings: settings, logger: node.runtime.logger
      ) { _ in }
      await restarted.collect(all: true, sandboxImage: nil)
      #expect(
        try await Set(restarted.list().flatMap(\.repoTags)) == [BuiltInImages.pause, BuiltInImages.demo])
    }
  }
}
