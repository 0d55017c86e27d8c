internal import Checkers
internal import EtcdServer
internal import HTTP2
internal import Keyspace
internal import Member
internal import NIOCore

/// What the etcd services do with a request, without its wire form.
struct Serving {
  let member: Member
  let timeout: TimeAmount

  func serve(_ request: History.Request, respond: @escaping (CallResult) -> Void) {
    switch request {
    case .put(let put): propose(.put(put.request), respond)
    case .deleteRange(let delete): propose(.delete(delete.request), respond)
    case .txn(let txn): propose(.txn(txn.request), respond)
    case .compact(let revision): propose(.compact(revision: revision), respond)
    case .leaseGrant(let id, let ttl): propose(.leaseGrant(id: id, ttl: ttl), respond)
    case .leaseRevoke(let id): propose(.leaseRevoke(id: id), respond)
    case .range(let range): read(range, respond)
    case .leaseKeepAlive(let id): renew(id, respond)
    case .leaseTimeToLive(let id, let keys): timeToLive(id, keys: keys, respond)
    }
  }

  private func propose(_ command: Command, _ respond: @escaping (CallResult) -> Void) {
    let respond = Unchecked(respond)
    member.propose(command, timeout: timeout, on: member.eventLoop) { result in
      switch result {
      case .failure(let error): respond.value(CallResult(error))
      case .success(let outcome):
        switch outcome.result {
        case .failure(let error): respond.value(CallResult(error))
        case .success(let done):
          respond.value(.answered(.ok(History.Response(revision: outcome.revision, History.Body(done)))))
        }
      }
    }
  }

  private func read(_ range: History.Range, _ respond: @escaping (CallResult) -> Void) {
    guard !range.options.contains(.serializable) else { return respond(read(range)) }
    let respond = Unchecked(respond)
    member.confirmRead(timeout: timeout, on: member.eventLoop) { result in
      switch result {
      case .failure(let error): respond.value(CallResult(error))
      case .success: respond.value(read(range))
      }
    }
  }

  private func read(_ range: History.Range) -> CallResult {
    do throws(KeyspaceError) {
      let (result, revision) = try member.keyspace.range(range.query)
      return .answered(.ok(History.Response(revision: revision, .range(History.RangeResult(result)))))
    } catch {
      return CallResult(error)
    }
  }

  private func renew(_ id: LeaseID, _ respond: @escaping (CallResult) -> Void) {
    let respond = Unchecked(respond)
    member.renewLease(id, timeout: timeout, on: member.eventLoop) { [member] result in
      func renewed(_ ttl: Int64) -> CallResult {
        .answered(
          .ok(History.Response(revision: member.keyspace.position.revision, .leaseKeepAlive(ttl: ttl))))
      }
      switch result {
      case .success(let ttl): respond.value(renewed(ttl))
      case .failure(.keyspace(.leaseNotFound)): respond.value(renewed(0))
      case .failure(let error): respond.value(CallResult(error))
      }
    }
  }

  private func timeToLive(_ id: LeaseID, keys: Bool, _ respond: @escaping (CallResult) -> Void) {
    let respond = Unchecked(respond)
    member.leaseTimeToLive(id, timeout: timeout, on: member.eventLoop) { [member] result in
      func time(_ remaining: Int64, _ granted: Int64, _ keys: [[UInt8]]) -> CallResult {
        .answered(
          .ok(
            History.Response(
              revision: member.keyspace.position.revision,
              .leaseTimeToLive(remaining: remaining, granted: granted, keys: keys))))
      }
      switch result {
      case .success(let left):
        let attached = keys ? (try? member.keyspace.keys(of: id)) ?? [] : []
        respond.value(time(left.remaining, left.granted, attached))
      case .failure(.keyspace(.leaseNotFound)): respond.value(time(-1, 0, []))
      case .failure(let error): respond.value(CallResult(error))
      }
    }
  }
}

/// For closures that the simulation's one thread both makes and calls.
struct Unchecked<Value>: @unchecked Sendable {
  let value: Value

  init(_ value: Value) {
    self.value = value
  }
}

extension CallResult {
  init(_ error: RequestError) {
    if case .keyspace(let refusal) = error { self.init(refusal) } else { self = .failed(GRPCStatus(error)) }
  }

  init(_ error: KeyspaceError) {
    switch error {
    case .compacted: self = .answered(.refused(.compacted))
    case .futureRevision: self = .answered(.refused(.futureRevision))
    case .keyNotFound: self = .answered(.refused(.keyNotFound))
    case .leaseNotFound: self = .answered(.refused(.leaseNotFound))
    case .leaseExists: self = .answered(.refused(.leaseExists))
    case .leaseTTLTooLarge: self = .answered(.refused(.leaseTTLTooLarge))
    case .valueProvided, .leaseProvided, .emptyKey, .duplicateKey, .tooManyOperations, .responseTooLarge:
      self = .answered(.refused(.invalid))
    case .corrupt, .unreadable, .auth, .members, .noSpace, .corruptAlarm, .tooManyAlarms, .levelTooLow,
      .levelInUse:
      self = .failed(GRPCStatus(error))
    }
  }
}
