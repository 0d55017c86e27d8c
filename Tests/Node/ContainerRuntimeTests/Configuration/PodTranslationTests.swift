import CRI
import DeviceAllocation
import KubeObject
import KubeTypes
import Kubelet
import PodEnvironment
import Testing

@testable import ContainerRuntime

@Suite struct PodTranslationTests {
  private func translate(_ spec: String, node: MachineFeatures = MachineFeatures()) throws -> PodTranslation {
    PodTranslation(pod: try makePod(spec), settings: ContainerRuntime.Settings(), node: node)
  }

  private func container(
    _ spec: String, node: MachineFeatures = MachineFeatures(),
    context: PodTranslation.ContainerContext = .init()
  ) throws -> CRIContainerConfig {
    let translation = try translate(spec, node: node)
    return try translation.container(PodContainer.all(of: translation.pod)[0].spec, context)
  }

  @Test(
    arguments: [
      ("requests: {memory: 256Mi}", 0, 512 << 20), ("requests: {memory: 256Mi}", 2_000_000_000, 0),
      ("", 0, 0),
      ("requests: {memory: 1Mi}, limits: {memory: 1Mi}", 0, 0), ("requests: {memory: 2Gi}", 0, 0),
    ] as [(String, Int, Int)])
  func `a burstable container gets its share of swap`(resources: String, priority: Int, bytes: Int) throws {
    var settings = ContainerRuntime.Settings()
    (settings.allowsSwap, settings.singleProcessOOMKill) = (true, true)
    let pod = try makePod("priority: \(priority), containers: [{name: a, resources: {\(resources)}}]")
    let node = MachineFeatures(
      memoryBytes: 1 << 30, swapBytes: 2 << 30, isCgroupV2: true, hasSwapAccounting: true)

    let result = PodTranslation(pod: pod, settings: settings, node: node).resources(
      of: pod.spec.containers[0])

    #expect(result.unified == ["memory.swap.max": String(bytes)])
  }

  @Test func `exclusive CPUs take the place of the quotas of their container and its pod`() throws {
    var translation = try translate(
      "containers: [{name: a, resources: {limits: {cpu: 2}}}, {name: b, resources: {limits: {cpu: 500m}}}]")
    translation.cpuSets = CPUCheckpoint(shared: [0, 3], exclusive: ["u1": ["a": [1, 2]]])

    let all = try translation.pod.spec.containers.map {
      try translation.container($0, .init()).linux.resources
    }

    #expect(all.map(\.cpusetCpus) == ["1-2", "0,3"] && all.map(\.cpuQuota) == [-1, 50_000])
    #expect(translation.cgroupLimits.cpuQuota == nil)
  }

  @Test func `a sandbox has upstream's labels, paths, host ports and sysctls`() throws {
    let config = try translate(
      """
      securityContext: {sysctls: [{name: net/ipv4/conf/eth0.1/rp_filter, value: "1"}], runAsGroup: 5},
      containers: [{name: a, securityContext: {privileged: true},
        ports: [{containerPort: 80}, {containerPort: 53, hostPort: 5353, protocol: UDP}]}]
      """
    ).sandbox(attempt: 2, inputs: SandboxInputs())

    #expect(config.metadata.attempt == 2)
    #expect(config.labels["app"] == "web" && config.labels["io.kubernetes.pod.uid"] == "u1")
    #expect(config.logDirectory == "/var/log/pods/default_web_u1")
    #expect(config.linux.cgroupParent == "/kubepods/besteffort/podu1")
    #expect(config.portMappings.map(\.hostPort) == [0, 5353] && config.portMappings[1].transport == .udp)
    // The pod says `file`, and is not static.
    #expect(config.annotations["kubernetes.io/config.source"] == "api")
    #expect(config.linux.securityContext.namespaceOptions.users.mode == .node)
    #expect(config.linux.sysctls == ["net.ipv4.conf.eth0/1.rp_filter": "1"])
    #expect(config.linux.securityContext.privileged && !config.linux.securityContext.hasRunAsGroup)
  }

  @Test func `a pod with its own users is never translated without its IDs`() throws {
    let translation = try translate("hostUsers: false, containers: [{name: a}]")

    #expect(throws: RuntimeFailure.self) { try translation.sandbox(attempt: 0, inputs: SandboxInputs()) }
    #expect(throws: RuntimeFailure.self) {
      try translation.container(translation.pod.spec.containers[0], .init())
    }
  }

  @Test func `the sandbox, the containers and their mounts have the pod's IDs`() throws {
    var translation = try translate("hostUsers: false, containers: [{name: a}]")
    translation.hostIDs = 131072..<196608
    var context = PodTranslation.ContainerContext()
    context.inputs.mounts = [ContainerMount(hostPath: "/h", containerPath: "/c")]

    let sandbox = try translation.sandbox(attempt: 0, inputs: SandboxInputs())
    let config = try translation.container(translation.pod.spec.containers[0], context)

    let users = sandbox.linux.securityContext.namespaceOptions.users
    #expect(
      users.mode == .pod
        && users.uids.map { [$0.containerID, $0.hostID, $0.length] } == [[0, 131072, 65536]])
    #expect(users.gids == users.uids && config.linux.securityContext.namespaceOptions.users == users)
    #expect(config.mounts[0].uidMappings == users.uids && config.mounts[0].gidMappings == users.uids)
  }

  @Test(arguments: [
    ("containerd", "1.6.20~ds1", "", false), ("containerd", "v2.0.5", "", false),
    ("containerd", "2.1.9+ds1", "", true),
    ("containerd", "2.1.9", "etc", false), ("containerd", "v2.10.0", "etc", true),
    ("cri-o", "1.32.1", "etc", false),
    ("other", "0.1", "etc", true),
  ])
  func `an image volume is refused where the runtime would ignore it`(
    name: String, version: String, subPath: String, isMounted: Bool
  ) throws {
    let spec = """
      volumes: [{name: v, image: {reference: data}}], containers: [{name: a, volumeMounts: [{name: v, mountPath: /v}]}]
      """
    var context = PodTranslation.ContainerContext()
    (context.runtime.name, context.runtime.version) = (name, version)
    context.imageVolumes = PodContainer.all(of: try makePod(spec))[0].imageVolumes
    context.imageVolumes[0].imageID = "sha256:1"
    context.inputs.mounts = [ContainerMount(hostPath: "", containerPath: "/v")]
    context.inputs.mounts[0].image = .init(volume: "v", subPath: subPath)

    let config = try? container(spec, context: context)

    #expect((config != nil) == isMounted)
    guard let config, let mount = config.mounts.first else { return }
    #expect(mount.image.image == "sha256:1" && mount.imageSubPath == subPath && mount.readonly)
    #expect(config.annotations[RuntimeLabels.volumeImages] == "sha256:1")
  }

  @Test func `a container's security context overrides the pod's`() throws {
    let context = try container(
      """
      shareProcessNamespace: true, hostIPC: true,
      securityContext: {runAsUser: 1, runAsGroup: 2, fsGroup: 3, supplementalGroups: [4], seccompProfile: {type: RuntimeDefault}},
      containers: [{name: a, securityContext: {runAsUser: 7, allowPrivilegeEscalation: false, readOnlyRootFilesystem: true,
        capabilities: {drop: [ALL]}, seccompProfile: {type: Localhost, localhostProfile: a/b.json}}}]
      """
    ).linux.securityContext

    #expect(context.runAsUser.value == 7 && context.runAsGroup.value == 2)
    #expect(context.supplementalGroups == [3, 4])
    #expect(context.noNewPrivs && context.readonlyRootfs && context.capabilities.drop == ["ALL"])
    #expect(context.seccomp.localhostRef == "/var/lib/kubelet/seccomp/a/b.json")
    #expect(context.namespaceOptions.pid == .pod && context.namespaceOptions.ipc == .node)
    #expect(context.maskedPaths.contains("/proc/kcore"))
  }

  @Test(
    arguments: [
      (nil, "", "will run as root"), (0, "", "will run as root"), (nil, "app", "non-numeric user (app)"),
      (1 << 32, "", "invalid user id"), (1000, "", nil),
    ] as [(Int64?, String, String?)])
  func `runAsNonRoot checks the image's user`(uid: Int64?, name: String, problem: String?) throws {
    var context = PodTranslation.ContainerContext()
    if let uid { context.image.uid.value = uid }
    context.image.username = name
    let spec = "securityContext: {runAsNonRoot: true}, containers: [{name: a}]"

    guard let problem else {
      #expect(try container(spec, context: context).linux.securityContext.runAsUser.value == uid)
      return
    }
    let failure = #expect(throws: RuntimeFailure.self) { try container(spec, context: context) }
    #expect(failure?.description.contains(problem) == true && failure?.reason == .createContainerConfigError)
  }

  @Test func `an AppArmor profile that cannot be enforced fails the pod`() throws {
    let standard = "containers: [{name: a, securityContext: {appArmorProfile: {type: RuntimeDefault}}}]"
    let own =
      "securityContext: {appArmorProfile: {type: Localhost, localhostProfile: p}}, containers: [{name: a}]"

    let unconfined = "containers: [{name: a, securityContext: {appArmorProfile: {type: Unconfined}}}]"

    #expect(try !container(unconfined).linux.securityContext.hasApparmor)
    for spec in [standard, own] {
      #expect(
        #expect(throws: RuntimeFailure.self) { try container(spec) }?.reason == .createContainerConfigError)
    }
    #expect(
      try container(own, node: MachineFeatures(hasAppArmor: true)).linux.securityContext.apparmor.localhostRef
        == "p")
  }

  @Test func `an ephemeral container's AppArmor profile fails only that container`() throws {
    let spec = "ephemeralContainers: [{name: a, securityContext: {appArmorProfile: {type: RuntimeDefault}}}]"
    let failure = #expect(throws: RuntimeFailure.self) { try container(spec) }
    #expect(failure?.reason == .createContainerConfigError)
  }

  @Test func `only the pod's own files are relabelled`() throws {
    var context = PodTranslation.ContainerContext()
    context.inputs.mounts = ["u1/etc-hosts", "u2/etc-hosts", "", "u1/volumes/kubernetes.io~nfs/e"].map {
      ContainerMount(hostPath: "/var/lib/kubelet/pods/" + $0, containerPath: "/a")
    }
    context.inputs.mounts[3].keepsLabels = true
    let config = try container(
      "containers: [{name: a}]", node: MachineFeatures(hasSELinux: true), context: context)
    #expect(config.mounts.map(\.selinuxRelabel) == [true, false, false, false])
  }

  @Test func `a recursively read-only mount needs the runtime's support`() throws {
    var context = PodTranslation.ContainerContext()
    context.inputs.mounts = [ContainerMount(hostPath: "/a", containerPath: "/b", isReadOnly: true)]
    context.inputs.mounts[0].recursiveReadOnly = .ifPossible
    #expect(try !container("containers: [{name: a}]", context: context).mounts[0].recursiveReadOnly)

    context.inputs.mounts[0].recursiveReadOnly = .enabled
    #expect(throws: RuntimeFailure.self) { try container("containers: [{name: a}]", context: context) }
  }

  @Test func `requests and limits become shares, a quota and an OOM score`() throws {
    let spec = """
      containers: [{name: a, resources: {requests: {cpu: 250m, memory: 256Mi}, limits: {cpu: 1m, memory: 512Mi, hugepages-2Mi: 4Mi}}}]
      """
    let old = try container(
      spec, node: MachineFeatures(hasSwapAccounting: true, hugePageSizes: [2 << 20, 1 << 30])
    ).linux.resources
    let new = try container(spec, node: MachineFeatures(isCgroupV2: true, hasSwapAccounting: true)).linux
      .resources

    #expect(old.cpuShares == 256 && old.cpuQuota == 1000 && old.oomScoreAdj == 750)
    #expect(old.memoryLimitInBytes == 512 << 20 && old.memorySwapLimitInBytes == 512 << 20)
    #expect(old.hugepageLimits.map { "\($0.pageSize)=\($0.limit)" } == ["2MB=4194304", "1GB=0"])
    #expect(new.unified == ["memory.oom.group": "1", "memory.swap.max": "0"])
  }

  @Test(arguments: [("{}", 4 << 20), ("{hugepages-2Mi: 0}", 0)])
  func `a container has its pod's limit of huge pages unless it names one`(limits: String, bytes: Int) throws
  {
    let spec = """
      resources: {limits: {memory: 1Gi, hugepages-2Mi: 4Mi}},
      containers: [{name: a, resources: {limits: \(limits)}}]
      """

    let resources = try container(spec, node: MachineFeatures(hugePageSizes: [2 << 20])).linux.resources

    #expect(resources.hugepageLimits.map(\.limit) == [UInt64(bytes)])
  }

  @Test func `a pod may use the huge pages that only its overhead names`() throws {
    let spec = "overhead: {hugepages-2Mi: 4Mi}, containers: [{name: a}]"

    let limits = try translate(spec, node: MachineFeatures(hugePageSizes: [2 << 20])).cgroupLimits

    #expect(limits.hugePages.map(\.limitBytes) == [4 << 20])
  }

  @Test func `absurd amounts are clamped`() throws {
    let resources = try container(
      "containers: [{name: a, resources: {requests: {cpu: 9E, memory: 7Ei}, limits: {cpu: 9E}}}]"
    ).linux.resources
    #expect(resources.cpuShares == 262_144 && resources.oomScoreAdj == 3)
  }

  @Test func `a pod has a limit only if all its containers have one, or it has its own`() throws {
    let containers = """
      containers: [{name: a, resources: {requests: {cpu: 100m}, limits: {cpu: 200m, memory: 1Mi}}},
        {name: b, resources: {requests: {cpu: 400m}, limits: {memory: 2Mi}}}]
      """
    let summed = try translate(containers).cgroupLimits
    let own = try translate("resources: {limits: {cpu: 2}}, " + containers)

    #expect(summed.cpuShares == 512 && summed.cpuQuota == nil && summed.memoryBytes == 3 << 20)
    #expect(own.cgroupLimits.cpuQuota == 200_000)
    #expect(own.resources(of: own.pod.spec.containers[1]).cpuQuota == 200_000)
  }
}
