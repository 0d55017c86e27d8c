import EtcdAPI
import HTTP2
import Keyspace
import StoreAuthorization

extension MaintenanceService {
  /// Any user may list alarms, and only an admin may change them.
  static let alarm: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Etcdserverpb_AlarmRequest = try parse(message)
    let kind = UInt8(exactly: request.alarm.rawValue).flatMap(Alarm.Kind.init)
    let named = kind.map { Alarm(member: request.memberID, kind: $0) }
    try call.confirmRead { call throws(GRPCStatus) in
      let system = call.context.keyspace.system
      if request.action != .get, let refusal = Route.Access.admin.refusal(of: call.caller, in: system.auth) {
        throw refusal
      }
      switch (request.action, named) {
      case (.get, _):
        try call.respond(alarms: system.alarms.filter { request.alarm == .none || $0.kind == kind })
      case (.activate, let alarm?):
        call.submit(.alarm(.activate, alarm)) { call, _, _ throws(GRPCStatus) in
          try call.respond(alarms: [alarm])
        }
      // A cluster with members of the previous release has no alarms, and could not decode the command.
      case (.deactivate, let alarm?) where !system.alarms.isEmpty:
        call.submit(.alarm(.deactivate, alarm)) { call, result, _ throws(GRPCStatus) in
          guard case .system(_, let changed) = result else { throw UnaryCall.mismatch(result) }
          try call.respond(alarms: changed ? [alarm] : [])
        }
      case (.activate, nil) where request.alarm != .none:
        throw GRPCStatus(.invalidArgument, "etcdserver: unknown alarm type")
      case (.activate, nil), (.deactivate, _): try call.respond(alarms: [])
      case (.UNRECOGNIZED, _): throw GRPCStatus(.invalidArgument, "etcdserver: unknown alarm action")
      }
    }
  }
}

extension UnaryCall {
  fileprivate func respond(alarms: [Alarm]) throws(GRPCStatus) {
    var response = Etcdserverpb_AlarmResponse()
    response.header = context.header().message
    response.alarms = alarms.map { alarm in
      var message = Etcdserverpb_AlarmMember()
      message.memberID = alarm.member
      message.alarm = alarm.kind == .noSpace ? .nospace : .corrupt
      return message
    }
    respond(try serialize(response))
  }
}

extension Alarm {
  /// The name of its kind in etcd's API.
  var name: String { kind == .noSpace ? "NOSPACE" : "CORRUPT" }
}
