import HTTP2
import Member
import MetricTypes
package import NIOCore
import NIOPosix
import Raft

/// What plain HTTP shows on the metrics address, and on the client address beside gRPC as etcd does:
/// `/version`, `/metrics`, `/debug/vars` and the `HealthPages`.
package enum StatusPages {
  static func responder(_ services: Services, loops: any EventLoopGroup) -> PlainHTTPResponder {
    { request, answer in
      let (context, loop) = (services.context, loops.any())
      if request.path == "/metrics" {
        updateGauges(services, on: loop).whenSuccess { answer(respond(to: request, context)) }
      } else if let health = HealthPages.respond(to: request, context, on: loop) {
        health.whenSuccess { response in
          if request.path == "/health" {
            (response.status == 200 ? context.metrics.healthSuccesses : context.metrics.healthFailures).add()
          }
          answer(response)
        }
      } else {
        answer(respond(to: request, context))
      }
    }
  }

  /// Takes the readings that only other threads can take.
  package static func updateGauges(_ services: Services, on loop: any EventLoop) -> EventLoopFuture<Void> {
    let context = services.context
    var updates = services.watches.countSlowWatchers()
    if context.metrics.keys.current(of: context.member) == nil {
      let counted = loop.makePromise(of: Void.self)
      context.pools.reads.submit { state in
        if case .active = state { context.metrics.keys.count(in: context.member) }
        counted.succeed()
      }
      updates.append(counted.futureResult)
    }
    return .andAllComplete(updates, on: loop)
  }

  /// The part of Go's `expvar` page that is etcd's own. Its command line is left out, since anybody may read this.
  private static func variables(of member: any ServingMember) -> String {
    let status = member.status
    let state =
      status.raft.role == .leader ? "Leader" : status.raft.role == .candidate ? "Candidate" : "Follower"
    return """
      {"raft.status":{"id":"\(member.identity.memberID)","term":\(status.raft.term),"commit":\(status.commitIndex),\
      "lead":"\(status.raft.leader ?? MemberID(0))","raftState":"State\(state)","applied":\(status.appliedIndex)}}
      """
  }

  static func respond(to request: PlainRequest, _ context: ServiceContext) -> PlainResponse {
    switch request.path {
    case "/version":
      PlainResponse(
        status: 200, contentType: "application/json",
        text: "{\"etcdserver\":\"\(context.version)\",\"etcdcluster\":\"\(context.version)\"}")
    case "/metrics":
      PlainResponse(
        status: 200, contentType: "text/plain; version=0.0.4; charset=utf-8",
        text: context.metrics.registry.text())
    case "/debug/vars":
      PlainResponse(status: 200, contentType: "application/json", text: variables(of: context.member))
    default:
      PlainResponse(status: 404, text: "404: not found; try /health, /livez, /readyz, /version or /metrics\n")
    }
  }
}
