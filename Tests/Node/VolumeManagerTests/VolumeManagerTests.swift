import KubeObject
import KubeTypes
import Testing
import VolumeManager

struct VolumeManagerTests {
  @Test func podsShareAStageThatEndsWithTheLastOfThem() throws {
    var node = try Harness()
    node.manager.request(try makeUse(pod: "a"))
    node.manager.request(try makeUse(pod: "b", name: "other"))
    #expect(node.run() == ["stage", "publish", "publish"])

    node.manager.release(podUID: "a")
    #expect(node.run() == ["unpublish"])
    node.manager.release(podUID: "b")
    #expect(node.run() == ["unpublish", "unstage"])
    #expect(node.manager.heldVolumes == [])
  }

  @Test(arguments: [(true, false), (false, true), (true, true)])
  func aVolumeIsStagedOnlyIfTheNodeShowsItAttachedAndInUse(isAttached: Bool, isInUse: Bool) throws {
    var node = try Harness("")
    let use = try makeUse()
    node.manager.request(use)

    let (attached, inUse) = (isAttached ? "{name: '\(uniqueName)'}" : "", isInUse ? "'\(uniqueName)'" : "")
    node.manager.observe(try Node(yaml: "status: {volumesAttached: [\(attached)], volumesInUse: [\(inUse)]}"))
    node.run()

    #expect(node.manager.progress(of: use) == (isAttached && isInUse ? .done : .awaitsAttachment))
    #expect(node.manager.heldVolumes == [uniqueName])
  }

  @Test(arguments: [(true, [String]()), (false, ["unstage"])])
  func onlyAStageOfUnknownOutcomeIsUndone(isFinal: Bool, calls: [String]) throws {
    var node = try Harness()
    let use = try makeUse()
    node.manager.request(use)
    node.run(failing: "stage", isFinal: isFinal)
    #expect(
      node.manager.progress(of: use) == .failed("MountVolume.MountDevice failed for volume \"pv\" : no"))

    node.manager.release(podUID: "a")

    #expect(node.run() == calls)
  }

  @Test func aFailedUnstageHoldsTheVolumeAndIsFollowedByANewStage() throws {
    var node = try Harness()
    node.manager.request(try makeUse())
    node.run()
    node.manager.release(podUID: "a")
    node.run(failing: "unstage")
    #expect(node.manager.progress(ofReleasing: "a") == .done)
    #expect(node.manager.heldVolumes == [uniqueName])

    node.manager.request(try makeUse(pod: "b"))

    #expect(node.run() == ["stage", "publish"])
  }

  @Test func aCallThatHangsHoldsUpOnlyItsVolume() throws {
    var node = try Harness()
    node.manager.request(try makeUse())
    #expect(node.manager.plan(at: .zero).calls.count == 1)

    node.manager.request(try makeUse(pod: "b"))
    node.manager.request(try makeInlineUse(name: "inline"))

    #expect(node.run() == ["publish"])
    #expect(node.manager.progress(of: try makeUse(pod: "b")) == .pending)
  }

  @Test func aPodHasABoundedNumberOfCalls() throws {
    var node = try Harness()
    for index in 0..<20 { node.manager.request(try makeInlineUse(name: "v\(index)")) }
    #expect(node.manager.plan(at: .zero).calls.count == 8)
  }

  @Test func whatTheDiskRecordsStaysUntilItsPodAsksOrEnds() throws {
    let use = try makeUse()
    var node = try Harness(found: [
      FoundVolume(use.record, podUID: nil), FoundVolume(use.record, podUID: "a"),
    ])
    #expect(node.run() == [])
    #expect(node.manager.heldVolumes == [uniqueName])

    node.manager.request(use)
    #expect(node.run(failing: "publish") == ["stage", "publish"])
    node.manager.release(podUID: "a")
    #expect(node.run() == ["unpublish", "unstage"])
  }

  @Test func aVolumeForOnePodWaitsForItsUnpublishing() throws {
    var node = try Harness()
    let second = try makeUse(pod: "b", mode: "ReadWriteOncePod")
    node.manager.request(try makeUse(mode: "ReadWriteOncePod"))
    node.manager.request(second)
    #expect(node.run() == ["stage", "publish"])
    #expect("\(node.manager.progress(of: second))".contains("already in use by another pod"))

    node.manager.release(podUID: "a")
    #expect(node.run(failing: "unpublish") == ["unpublish"])
    node.now += .seconds(1)
    #expect(node.run() == ["unpublish", "publish"])
  }

  @Test func aFailedRepublishLeavesTheVolumeReady() throws {
    var node = try Harness("attachRequired: false, requiresRepublish: true", capabilities: [.expansion])
    let use = try makeUse()
    node.manager.request(use)
    #expect(node.run() == ["publish", "expand"])

    node.now += .seconds(30)

    #expect(node.run(failing: "publish") == ["expand", "publish"])
    #expect(node.manager.progress(of: use) == .done)
  }

  @Test func volumesThatCannotBeMountedSayWhy() throws {
    var node = try Harness("attachRequired: false")
    node.manager.request(try makeUse())
    for (use, reason) in [
      (try makeInlineUse(name: "x"), "not supported by driver d"),
      (try makeInlineUse(name: "y", driver: "absent"), "not found in the list of registered CSI drivers"),
      (try makeInlineUse(name: "pv"), "another volume of the same name"),
    ] {
      node.manager.request(use)
      #expect("\(node.manager.progress(of: use))".contains(reason))
    }
    #expect(node.run() == ["stage", "publish"])
  }

  @Test(arguments: [
    ("", "ReadWriteOnce", "ext4", true), ("", "ReadWriteOnce", "", false),
    ("", "ReadWriteMany", "ext4", false),
    ("File", "ReadWriteMany", "", true), ("None", "ReadWriteOnce", "ext4", false),
  ])
  func thePolicyDecidesOnOwnership(policy: String, mode: String, type: String, isChanged: Bool) throws {
    let use = try makeUse(mode: mode, source: "fsType: '\(type)'")
    let spec = "fsGroupPolicy: '\(policy)'"
    #expect(try Harness(spec).manager.needsOwnership(use) == isChanged)
    #expect(try !Harness(spec, capabilities: [.mountGroup]).manager.needsOwnership(use))
  }

  @Test func aPodCannotPoseAsAnother() throws {
    let driver = VolumeDriver([], spec: try CSIDriverSpec(yaml: "podInfoOnMount: true"))
    let use = try makeInlineUse(name: "v", attributes: "csi.storage.k8s.io/pod.name: other")
    #expect(driver.publishAttributes(of: use)["csi.storage.k8s.io/pod.name"] == "a")
  }

  @Test(arguments: [("tern.dev/local-path", 0), ("other", 10)])
  func aLocalClaimIsReadOnceAMinuteIfItCanGrow(provisioner: String, checks: Int) throws {
    var node = try Harness()
    node.manager.request(try makeLocalUse(provisioner: provisioner))

    var calls: [String] = []
    for second in 0..<600 {
      node.now = .seconds(second)
      calls += node.run()
    }

    #expect(calls == ["stage", "publish"] + Array(repeating: "expand", count: checks))
  }

  @Test func aVolumeIsStagedForAWriterRatherThanAReader() throws {
    var node = try Harness()
    node.manager.request(try makeLocalUse(pod: "a", isReadOnly: true))
    node.manager.request(try makeLocalUse(pod: "b"))

    let action = node.manager.plan(at: .zero).calls.first?.action

    let pod: String? = if case .stage(let use) = action { use.pod.uid } else { nil }
    #expect(pod == "b")
  }

  @Test func aStageWithoutItsDriverIsHeldAndNamed() throws {
    let record = try makeUse().record
    var node = try Harness(found: [FoundVolume(record, podUID: nil)])
    #expect(node.manager.strandedStages == [])

    node.manager.observe(driver: "d", nil)

    #expect(node.run() == [])
    #expect(node.manager.strandedStages == [record] && node.manager.heldVolumes == [uniqueName])
  }

  @Test func aMountThatHasGoneIsMadeAgainAtOnce() throws {
    var node = try Harness()
    let (first, second) = (try makeUse(), try makeUse(pod: "b"))
    node.manager.request(first)
    node.run()

    node.manager.noteLoss(of: first, stage: false, publication: true)
    #expect(node.manager.progress(of: first) == .pending)
    #expect(node.run() == ["publish"])
    node.manager.noteLoss(of: second, stage: true, publication: false)
    node.manager.request(second)

    #expect(node.run() == ["stage", "publish"])
    #expect([first, second].map(node.manager.progress) == [.done, .done])
  }
}
