import EtcdAPI
package import EtcdClient
import FoundationEssentials
import HTTP2
package import Host
import MemberHealth
import NIOCore
import NIOPosix
import SnapshotFile
import StoreAdministration
import SwiftProtobuf

/// `tern snapshot save`: fetches a snapshot from a running cluster.
package enum SnapshotSave {
  /// What a mismatch of TLS and wrong credentials give.
  private static let refusals: [GRPCStatus.Code] = [
    .failedPrecondition, .invalidArgument, .permissionDenied, .unauthenticated,
  ]

  /// Tries the ready members in order, and then the others. A file at `path` is replaced only by a complete and
  /// verified snapshot.
  package static func run(to path: String, from store: StoreAccess) async throws(CommandFailure)
    -> SnapshotStatus
  {
    var wasRefused = false
    var sources = SnapshotSources(store.endpoints)
    while let (endpoint, problem) = await sources.next(asking: { await readiness(of: store.to([$0])) }) {
      if let problem { StandardError.print("warning: trying \(endpoint), although it \(problem)") }
      do {
        return try await save(to: path, from: store.to([endpoint]))
      } catch let status as GRPCStatus {
        StandardError.print("no snapshot from \(endpoint): \(status.message)")
        wasRefused = wasRefused || refusals.contains(status.code)
      } catch SnapshotFileError.invalid(_, let reason) {
        StandardError.print("the snapshot from \(endpoint) is not valid: \(reason)")
      } catch {
        throw CommandFailure(reporting: error, advice: ". No snapshot was saved.")
      }
    }
    if wasRefused {
      throw CommandFailure(
        "No snapshot was saved. Check --cacert, --cert and --key, and that the user has the role root.")
    }
    throw CommandFailure(
      """
      No snapshot was saved. A snapshot needs a running cluster with a quorum: check it with \(ProgramName.quoting("status")). \
      If the quorum is lost for good, go on from a surviving member: with `tern recover` in a cluster of \
      `tern init`, and otherwise with \(ProgramName.quoting("master --force-new-cluster")).
      """)
  }

  /// Nil if the member gives no status.
  private static func readiness(of member: StoreAccess) async -> Readiness? {
    try? await ClusterSurvey.withClient(member, .seconds(2)) { client throws(CallFailure) in
      try await client.status().readiness
    }.get()
  }

  private static func save(to path: String, from member: StoreAccess) async throws -> SnapshotStatus {
    let file = try PartialFile(path: path)
    defer { file.close() }
    let eventLoop = MultiThreadedEventLoopGroup.singleton.next()
    let done = eventLoop.makePromise(of: Void.self)
    eventLoop.execute { SnapshotDownload(to: file, done: done).start(from: member, on: eventLoop) }
    try await done.futureResult.get()
    file.shareLock()
    var status = try SnapshotStatus(verifying: SnapshotReader(path: file.partialPath))
    try file.commit()
    status.file = path
    return status
  }
}

/// One `Maintenance/Snapshot` call. It writes on its event loop, so a slow disk slows the sender down.
private final class SnapshotDownload: CallReceiver, PendingCall {
  /// Nil once the call has ended.
  private var file: PartialFile?
  private let done: EventLoopPromise<Void>
  private var client: LoopClient?
  private var progress = ProgressMeter("receiving", total: 0)

  init(to file: PartialFile, done: EventLoopPromise<Void>) {
    self.file = file
    self.done = done
  }

  var avoidedEndpoint: Int? { nil }

  func start(from member: StoreAccess, on eventLoop: any EventLoop) {
    var options = member.options
    // This detects a frozen member, however long the snapshot takes.
    options.limits.keepaliveTimeout = .seconds(15)
    let client = LoopClient(endpoints: member.endpoints, on: eventLoop, options: options)
    self.client = client
    client.dispatch(self)
  }

  func begin(on connection: any ClientConnection, endpoint: Int) {
    connection.start(path: RPC.Maintenance.snapshot.path, metadata: Headers(), timeout: nil, receiver: self)
      .sendLast(ByteBuffer())
  }

  func waits(after failure: CallFailure) -> Bool {
    finish(.failure(failure.status))
    return false
  }

  func received(_ message: ByteBuffer) {
    guard let file else { return }
    guard let response = try? Etcdserverpb_SnapshotResponse(serializedBytes: Array(message.readableBytesView))
    else {
      return finish(.failure(GRPCStatus(.internalError, "cannot decode the response")))
    }
    do {
      try file.append(Array(response.blob)[...])
    } catch {
      return finish(.failure(error))
    }
    progress.total = file.size + Int(min(response.remainingBytes, 1 << 60))
    progress.advance(by: response.blob.count)
  }

  func ended(_ status: GRPCStatus) {
    guard status.code == .ok else { return finish(.failure(status)) }
    progress.finish()
    finish(.success(()))
  }

  private func finish(_ result: Result<Void, any Error>) {
    guard file != nil else { return }
    file = nil
    client?.shutdown()
    client = nil
    done.completeWith(result)
  }
}
