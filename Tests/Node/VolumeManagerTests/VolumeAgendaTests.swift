import KubeObject
import KubeTypes
import Testing
import VolumeManager

struct VolumeAgendaTests {
  /// Takes a pod with 40 volumes up and down, with a plan after each input. Returns how many volumes those looked at.
  private func work(besidePods count: Int) throws -> Int {
    var node = try Harness()
    for pod in 0..<count {
      for index in 0..<10 { node.manager.request(try makeInlineUse(name: "v\(index)", pod: "p\(pod)")) }
    }
    // Some of their volumes are ready or backing off, some hang, and the rest wait for those.
    for (index, call) in node.plan().calls.enumerated() where index % 8 == 0 {
      node.manager.finish(call, index % 16 == 0 ? nil : .init("no", isFinal: true), at: node.now)
    }
    _ = node.plan()

    var (work, calls) = (0, [VolumeCall]())
    func plan() {
      let next = node.manager.plan(at: node.now)
      work += next.volumes.count
      calls += next.calls
    }
    func finishCalls() {
      while let call = calls.popLast() {
        node.manager.finish(call, nil, at: node.now)
        plan()
      }
    }
    for index in 0..<40 {
      node.manager.request(try makeInlineUse(name: "v\(index)"))
      plan()
    }
    finishCalls()
    #expect(node.manager.progress(of: try makeInlineUse(name: "v39")) == .done)
    node.manager.release(podUID: "a")
    plan()
    finishCalls()
    #expect(node.manager.progress(ofReleasing: "a") == .done)
    #expect(node.manager.agreesWithFullScan(at: node.now))
    return work
  }

  @Test func aPodsWorkDoesNotGrowWithTheVolumesOfOthers() throws {
    let alone = try work(besidePods: 0)

    #expect(try work(besidePods: 20) == alone)
    // Up and down, a volume is looked at when it is asked for, when its turn comes, and when its call has ended.
    #expect(alone <= 40 * 6)
  }

  @Test func aVolumeIsLookedAtAgainOnlyWhenItsBackOffEnds() throws {
    var node = try Harness()
    node.manager.request(try makeUse())
    node.run(failing: "stage")

    let early = node.plan()
    node.now = try #require(early.wakeTime)
    let due = node.plan()

    #expect(early.volumes.isEmpty)
    #expect(due.calls.map(\.action.name) == ["stage"])
  }

  @Test func aPlanNamesWhatHasChanged() throws {
    var node = try Harness(capabilities: [])
    node.manager.request(try makeUse())
    let requested = node.plan()
    node.manager.finish(try #require(requested.calls.first), nil, at: node.now)
    node.manager.release(podUID: "a")
    let released = node.plan()
    node.manager.finish(try #require(released.calls.first), nil, at: node.now)

    let gone = node.plan()

    #expect(requested.holds == [uniqueName: true])
    #expect(released.holds.isEmpty)
    #expect(gone.holds == [uniqueName: false])
    #expect(gone.volumes == [uniqueName])
    #expect(gone.pods == ["a"])
  }

  @Test func aVolumeThatWaitsIsTakenUpWithItsAttachmentOrItsDriver() throws {
    var node = try Harness("")
    node.manager.request(try makeUse())
    node.manager.request(try makeInlineUse(name: "v", driver: "late"))
    #expect(node.run() == [])

    node.manager.observe(
      try Node(yaml: "status: {volumesAttached: [{name: '\(uniqueName)'}], volumesInUse: ['\(uniqueName)']}"))
    #expect(node.run() == ["stage", "publish"])
    let spec = try CSIDriverSpec(yaml: "volumeLifecycleModes: [Ephemeral]")
    node.manager.observe(driver: "late", VolumeDriver([], spec: spec))
    #expect(node.run() == ["publish"])
  }
}
