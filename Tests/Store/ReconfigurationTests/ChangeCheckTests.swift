import MemberTable
import Raft
import Reconfiguration
import Testing

@Suite("A client's change of members")
struct ChangeCheckTests {
  private func check(
    _ table: MemberTable, _ membership: Membership = Membership(voters: [a, b, c]), connected: [MemberID]
  ) -> ChangeCheck {
    ChangeCheck(
      table: table, listing: directory(table).listing(under: membership, myself: a), connected: connected)
  }

  @Test func isRefusedAsEtcdRefusesIt() throws {
    let (degraded, one) = (check(try table(), connected: [a, b]), Membership(voters: [a]))
    let growing = check(try table([a], adding(b)), one, connected: [a])
    let learning = check(try table([a, b, c], adding(d, isLearner: true)), connected: [a, b, c, d])
    var (lax, ready) = (degraded, learning)
    lax.isStrict = false
    ready.caughtUp = [d]
    let add = MemberChange.add(peerURLs: [url(d)], isLearner: false)
    let cases: [(ChangeCheck, MemberChange, MemberTableError?)] = [
      (degraded, add, .unhealthy), (lax, add, nil), (check(try table([a]), one, connected: [a]), add, nil),
      (growing, add, .notEnoughStarted), (growing, .remove(id: a.rawValue), .notEnoughStarted),
      (growing, .remove(id: b.rawValue), nil), (growing, .promote(id: b.rawValue), .notLearner),
      (degraded, .remove(id: b.rawValue), .unhealthy), (degraded, .remove(id: c.rawValue), nil),
      (degraded, .remove(id: id(3, 2).rawValue), .notFound), (lax, .remove(id: b.rawValue), nil),
      (degraded, .update(id: c.rawValue, peerURLs: ["m3:2380"]), .invalidURLs),
      (learning, .promote(id: d.rawValue), .learnerNotReady), (ready, .promote(id: d.rawValue), nil),
    ]
    for (check, request, expected) in cases {
      var refusal: MemberTableError?
      do { _ = try check.changes(for: request, newID: 9 << 40) } catch { refusal = error }
      #expect(refusal == expected, "\(request)")
    }
  }

  @Test func takesTheURLOfAMemberThatAForcedClusterLeftBehind() throws {
    let forced = Membership(voters: [a], learners: [b.placeholder, c.placeholder])
    let changes = try check(try table(), forced, connected: [a])
      .changes(for: .add(peerURLs: [url(b) + "/"], isLearner: false), newID: d.rawValue)
    #expect(changes == [.remove(id: b.rawValue), .add(id: d.rawValue, peerURLs: [url(b)], isLearner: false)])
  }

  @Test func countsOnNoUnreadyMemberForARemoval() throws {
    var (sick, sickAndDown) = (
      check(try table(), connected: [a, b, c]), check(try table(), connected: [a, c])
    )
    (sick.unready, sickAndDown.unready) = ([c], [c])

    #expect(throws: MemberTableError.unhealthy) { try sick.changes(for: .remove(id: b.rawValue), newID: 0) }
    #expect(try sick.changes(for: .remove(id: c.rawValue), newID: 0) == [.remove(id: c.rawValue)])
    #expect(throws: MemberTableError.unhealthy) {
      try sickAndDown.changes(for: .remove(id: c.rawValue), newID: 0)
    }
  }

  @Test func countsOnNoUnreadyMemberForAnAddition() throws {
    var sick = check(try table(), connected: [a, b, c])
    sick.unready = [c]

    #expect(throws: MemberTableError.unhealthy) {
      try sick.changes(for: .add(peerURLs: [url(d)], isLearner: false), newID: d.rawValue)
    }
  }
}
