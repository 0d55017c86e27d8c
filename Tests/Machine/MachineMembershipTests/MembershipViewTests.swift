import KubeObject
import MachineState
import MemberHealth
import Testing

@testable import MachineMembership

private let masters = ["a", "b", "c", "d", "e"].enumerated().map {
  ClusterSettings.Master(name: $1, address: IPAddress("10.0.0.1\($0)")!)
}

/// What is true of a cluster, and the probes that an observer would get from it.
private struct Cluster {
  enum State: CaseIterable {
    case up, down, drained, learner
    /// A voter that the settings lack, as after an interrupted join.
    case unlisted
  }

  var states: [State]

  static func all(of count: Int) -> [Cluster] {
    guard count > 0 else { return [Cluster(states: [])] }
    return all(of: count - 1).flatMap { rest in State.allCases.map { Cluster(states: rest.states + [$0]) } }
  }

  func indices(_ wanted: State...) -> Set<Int> { Set(states.indices.filter { wanted.contains(states[$0]) }) }

  var voters: Set<Int> { indices(.up, .down, .drained, .unlisted) }
  var hasQuorum: Bool { outnumber(indices(.up, .drained, .unlisted), among: voters) }

  var settings: ClusterSettings {
    ClusterSettings(name: "x", masters: states.indices.filter { states[$0] != .unlisted }.map { masters[$0] })
  }

  var probes: [MemberProbe] {
    let members = states.indices.map {
      MembershipView.Member(
        id: UInt64($0 + 1) << 56, name: masters[$0].name, isLearner: states[$0] == .learner)
    }
    let running = states.indices.filter { states[$0] != .down }.map { members[$0].id }
    let (content, hasQuorum) = (MemberProbe.Content(settings: settings, revision: 5), hasQuorum)
    return states.enumerated().map { index, state in
      guard state != .down else { return MemberProbe(masters[index], .silent) }
      var probe = MemberProbe(masters[index], .serving(content))
      probe.status = .init(id: members[index].id, isLearner: state == .learner, peers: running)
      (probe.members, probe.hasQuorum) = (members, hasQuorum && state != .learner)
      return probe
    }
  }

  func view(changing change: (inout [MemberProbe]) -> Void = { _ in }) -> MembershipView {
    var probes = probes
    change(&probes)
    var view = MembershipView(probes, copy: settings)
    view.drained = Set(indices(.drained).map { masters[$0].name })
    return view
  }
}

private func outnumber(_ running: Set<Int>, among voters: Set<Int>) -> Bool {
  voters.intersection(running).count > voters.subtracting(running).count
}

@Suite struct MembershipViewTests {
  private let three = Cluster(states: [.up, .up, .up])

  @Test(arguments: 1...5)
  func `in every cluster, a master may go exactly if the rest keeps a quorum with the drained ones off`(
    count: Int
  ) {
    for cluster in Cluster.all(of: count) {
      let view = cluster.view()

      #expect(view.hasQuorum == cluster.hasQuorum && view.isConfirmed == cluster.hasQuorum, "\(cluster)")
      for index in 0..<count {
        let name = masters[index].name
        // No client knows the API server of a master that the settings lack.
        let mayStop = outnumber(cluster.indices(.up).subtracting([index]), among: cluster.voters)
        let mayRemove =
          cluster.hasQuorum
          && outnumber(cluster.indices(.up, .unlisted), among: cluster.voters.subtracting([index]))
        let stopsFirst = outnumber(
          cluster.indices(.up, .drained, .unlisted).subtracting([index]), among: cluster.voters)
        let found = [view.mayStop(name), view.mayRemove(name), view.hasQuorum(without: name)]
        #expect(found == [mayStop, mayRemove, stopsFirst], "\(name) of \(cluster)")
      }
    }
  }

  @Test(arguments: 2...4)
  func `an arbiter counts as a voter, and never as the one that serves the API`(count: Int) {
    for cluster in Cluster.all(of: count) where cluster.states[0] != .unlisted {
      let ordinary = cluster.view()
      var view = ordinary
      view.settings.masters[0].isArbiter = true

      for name in masters.prefix(count).map(\.name) {
        let servers = ordinary.successors(of: name).filter { $0.name != "a" }
        #expect(view.successors(of: name) == servers, "\(name) of \(cluster)")
        #expect(view.mayStop(name) == (ordinary.mayStop(name) && !servers.isEmpty), "\(name) of \(cluster)")
      }
    }
  }

  @Test func `the last master cannot be removed from beside an arbiter`() {
    var view = Cluster(states: [.up, .up]).view()

    view.settings.masters[1].isArbiter = true

    #expect(view.objection(toRemoving: "a")?.hasPrefix("only the arbiter would be left") == true)
    #expect(view.objection(toRemoving: "b") == nil)
  }

  @Test func `an arbiter hands over to a master that works, and to a drained one only for want of another`() {
    func heir(_ states: Cluster.State...) -> String? {
      var view = Cluster(states: states + [.up]).view()
      view.settings.masters[2].isArbiter = true
      return view.heirsOfArbiter.first?.name
    }

    #expect(heir(.down, .up) == "b" && heir(.drained, .up) == "b")
    #expect(heir(.drained, .down) == "a" && heir(.down, .down) == nil)
  }

  @Test func `a dead voter counts although the settings lack it`() {
    var view = Cluster(states: [.up, .up, .up, .down]).view()

    view.settings.masters.removeLast()

    #expect(view.objection(toStopping: "a")?.hasSuffix("3 of 4 masters (down or drained: d)") == true)
  }

  @Test(arguments: [(false, "down first: c"), (true, "`tern undrain c` first")])
  func `a refused removal names the cure`(isDrained: Bool, cure: String) {
    let view = Cluster(states: [.up, .up, isDrained ? .drained : .down]).view()

    #expect(view.objection(toRemoving: "b")?.hasSuffix(cure) == true)
    #expect(view.objection(toRemoving: "c") == nil)
  }

  @Test(arguments: Readiness.allCases.filter { !$0.isReady })
  func `a member that is not ready may go, and the others may not`(cause: Readiness) {
    let view = three.view { $0[2].status?.readiness = cause }

    #expect(view.mayStop("c") && view.mayRemove("c") && view.hasQuorum(without: "c"))
    #expect(!view.mayStop("a") && !view.mayRemove("a") && !view.hasQuorum(without: "a"))
    for objection in [view.objection(toStopping: "a"), view.objection(toRemoving: "a")] {
      #expect(objection?.contains("(c is not ready: \(cause.summary))") == true)
    }
    #expect(view.problem(of: "c") == "its member is not ready: \(cause.summary)")
    #expect(view.reachable.map(\.name) == ["a", "b"])
    #expect(view.members[2].isUp, "so no join removes it")
  }

  @Test func `a drained master is named as drained, also while its member is not ready`() {
    var view = three.view { $0[2].status?.readiness = .noLeader }
    view.drained = ["c"]

    #expect(view.objection(toStopping: "a")?.hasSuffix("(down or drained: c)") == true)
  }

  @Test func `a member that only its peers reach counts as they say`() {
    let view = three.view { probes in
      probes.removeLast()
      probes[0].status?.unreadyPeers = [3 << 56]
    }

    #expect(view.members[2].isUp && !view.mayRemove("a") && view.mayRemove("c"))
  }

  @Test(arguments: [Readiness.applierStalled, .lagging, .starting])
  func `of two masters, one that stores entries and does not apply them may go`(cause: Readiness) {
    let view = Cluster(states: [.up, .up]).view { $0[1].status?.readiness = cause }

    #expect(view.objection(toRemoving: "b") == nil && !view.mayRemove("a"))
    #expect(!view.hasQuorum(without: "b"), "so it runs until its removal has committed")
    #expect(view.reachable.map(\.name) == ["a"])
  }

  @Test(arguments: [Readiness.diskFull, .logStalled, .noLeader, .noQuorum])
  func `no member is removed while too few are ready to commit that`(cause: Readiness) {
    let view = Cluster(states: [.up, .up]).view { $0[1].status?.readiness = cause }

    #expect(view.hasQuorum && !view.hasReadyQuorum)
    #expect(view.objection(toRemoving: "b")?.contains("b is not ready: \(cause.summary)") == true)
  }

  /// A change of the members raises the applied index, and not the revision.
  @Test(arguments: [false, true])
  func `without a quorum the members are from the log that has come furthest, in the latest recovery`(
    isFirstRecovered: Bool
  ) {
    var recovered = three.settings
    recovered.recovery += 1

    let view = Cluster(states: [.up, .up, .down, .down]).view { probes in
      probes[0].status?.appliedIndex = 10
      probes[1].status?.appliedIndex = 11
      probes[0].members.removeLast()
      if isFirstRecovered { probes[0].state = .serving(.init(settings: recovered, revision: 5)) }
    }

    #expect(view.members.count == (isFirstRecovered ? 3 : 4))
  }

  @Test func `a member that responds and serves no read is a sign of life`() {
    var starting = MemberProbe(masters[1], .silent)
    starting.status = .init(id: 2 << 56, readiness: .starting)

    let survey = MasterSurvey(
      own: masters[0], settings: three.settings,
      probes: [MemberProbe(masters[0], .stopped), starting, MemberProbe(masters[2], .silent)])

    #expect(survey.signsOfLife.map(\.name) == ["b"])
  }

  @Test func `a master whose API server fails cannot take over, but counts for a removal`() {
    let view = three.view { $0[1].apiServerProblem = "refused" }

    #expect(view.problem(of: "b") == "its API server is not ready: refused")
    #expect(!view.mayStop("a") && view.mayStop("b") && view.mayRemove("a"))
  }

  @Test(arguments: [true, false])
  func
    `members behind a firewall are up if another is connected to them, and one voter cannot call them down`(
      isConnected: Bool
    )
  {
    let view = three.view { probes in
      probes.removeLast(2)
      if !isConnected { probes[0].status?.peers = [] }
    }

    #expect(view.members.map(\.responds) == [true, false, false])
    #expect(view.members[2].isUp == isConnected && view.isConfirmed == isConnected)
  }

  @Test func `a store that is too slow for a read has a quorum, and allows no change`() {
    let view = three.view { probes in
      for index in probes.indices {
        probes[index].hasQuorum = false
        probes[index].status?.leader = 1 << 56
      }
    }

    #expect(view.hasQuorum && !view.mayRemove("a") && !view.mayStop("a"))
  }

  @Test(arguments: [true, false])
  func `a member's time down grows only from one confirmed view to the next`(wasConfirmed: Bool) {
    var earlier = Cluster(states: [.up, .up, .up, .up, .down]).view()
    var view = Cluster(states: [.up, .up, .up, .down, .down]).view()
    earlier.isConfirmed = wasConfirmed

    view.continueTimes(of: earlier, after: .seconds(7))

    #expect(view.members.map(\.downFor) == [nil, nil, nil, .zero, .seconds(wasConfirmed ? 7 : 0)])
    #expect(view.members.allSatisfy { $0.knownFor == .seconds(7) })
  }
}
