internal import Checkers
internal import StoreAuthorization

/// Judges what clients were allowed and denied, by a model of users and roles that follows the log. The model
/// shares no logic with `AuthState`.
///
/// The states are numbered in the order of the log. A request has a window of states that it may have met: from
/// the newest when it was sent (or, if a member may serve it alone, that member's) to the newest at its response.
/// - NoAccessWithoutPermission: what succeeds is permitted by a state in the window. An event is also older than
///   the end of that state, so nothing that is written after a revocation reaches an open watch.
/// - NoDenialWithPermission: what is denied is not permitted by all of them.
final class Access {
  /// The user of a token, and the states in which it may have been issued.
  struct Holder {
    var user: String
    var issued: ClosedRange<Int>
  }

  /// One try of a request at one member.
  struct Attempt {
    /// Nil without a token.
    var holder: Holder?
    /// The newest state when it was sent.
    var sent: Int
    var appliedAtArrival: UInt64
  }

  private unowned let world: World
  private var states = [AccessModel()]

  init(_ world: World) {
    self.world = world
  }

  var latest: Int { states.count - 1 }
  var model: AccessModel { states[latest] }

  /// Takes in a command that has succeeded at `index`, when the keyspace was at `revision`.
  func apply(_ command: AuthCommand, index: UInt64, revision: Int64) {
    var next = model
    next.apply(command, number: states.count)
    (next.index, next.revision) = (index, revision)
    world.tell("log", "auth state \(states.count) at index \(index), revision \(revision): \(command)")
    world.coverage.reach(.authDisabled, when: model.isEnabled && !next.isEnabled)
    states.append(next)
  }

  func judge(_ request: History.Request, _ outcome: History.Outcome, _ attempt: Attempt) {
    let isDenied = outcome == .refused(.denied)
    guard latest > 0 || isDenied else { return }
    var needs = AccessNeeds(request)
    if case .ok(let response) = outcome, case .leaseTimeToLive(_, _, let keys) = response.body {
      needs.reads += keys.map { History.Keys($0) }
    }
    let first = needs.isLocal ? state(at: attempt.appliedAtArrival) : attempt.sent
    if isDenied {
      world.coverage.reach(.requestDenied)
      judgeDenial(of: "\(request)", needs, attempt.holder, from: first)
    } else if case .ok = outcome {
      judgeSuccess(of: "\(request)", needs, attempt.holder, from: first)
    }
  }

  /// Judges the creation of a watch, or its refusal or cancellation for lack of a permission.
  func judge(_ watch: History.Watch, isAllowed: Bool, _ attempt: Attempt) {
    let (needs, first) = (AccessNeeds(reading: watch.keys), state(at: attempt.appliedAtArrival))
    if isAllowed {
      judgeSuccess(of: "watch \(watch.id)", needs, attempt.holder, from: first)
    } else {
      judgeDenial(of: "watch \(watch.id)", needs, attempt.holder, from: first)
    }
  }

  func judge(_ watch: History.Watch, eventAt revision: Int64, _ attempt: Attempt) {
    guard latest > 0 else { return }
    var first = state(at: attempt.appliedAtArrival)
    while first < latest, states[first + 1].revision < revision { first += 1 }
    judgeSuccess(
      of: "the event of revision \(revision) on watch \(watch.id)", AccessNeeds(reading: watch.keys),
      attempt.holder, from: first)
  }

  private func state(at index: UInt64) -> Int { states.lastIndex { $0.index <= index } ?? 0 }

  private func judgeSuccess(
    of what: @autoclosure () -> String, _ needs: AccessNeeds, _ holder: Holder?, from first: Int
  ) {
    let permitting = states[first...].count {
      $0.permits(needs, user: holder?.user, issued: holder?.issued.upperBound ?? 0)
    }
    world.coverage.reach(.requestRacedGrant, when: permitting < states.count - first)
    guard permitting == 0 else { return }
    world.violated(
      "NoAccessWithoutPermission",
      "\(holder?.user ?? "nobody") was given \(what()), which none of the states \(first) to \(latest) permits"
    )
  }

  private func judgeDenial(
    of what: @autoclosure () -> String, _ needs: AccessNeeds, _ holder: Holder?, from first: Int
  ) {
    var needs = needs
    needs.isAdmin = needs.isAdmin || needs.isIncomplete
    let isPermitted = states[first...].allSatisfy {
      $0.permits(needs, user: holder?.user, issued: holder?.issued.lowerBound ?? 0)
    }
    guard isPermitted else { return }
    world.violated(
      "NoDenialWithPermission",
      "\(holder?.user ?? "nobody") was denied \(what()), which all of the states \(first) to \(latest) permit"
    )
  }
}
