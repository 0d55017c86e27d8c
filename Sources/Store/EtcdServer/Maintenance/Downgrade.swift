import EtcdAPI
import HTTP2
import Keyspace
import Member

/// The major and minor part of a version of etcd's API.
struct MinorVersion: Hashable, CustomStringConvertible {
  var major: Int
  var minor: Int

  /// Parses `3.6`, `3.6.1` or `3.6.1-rc.0`.
  init?(_ text: String) {
    let parts = text.prefix { $0 != "-" && $0 != "+" }.split(separator: ".", omittingEmptySubsequences: false)
    let numbers = parts.compactMap { Int($0) }
    guard (2...3).contains(parts.count), numbers.count == parts.count else { return nil }
    (major, minor) = (numbers[0], numbers[1])
  }

  var description: String { "\(major).\(minor)" }
}

/// How a member is configured, which decides whether the previous release could run in its place.
package enum ConfigurationSource: Sendable {
  /// `clusterID` is the ID that the file gives a new cluster, and the only one that the previous release accepts.
  case file(clusterID: UInt64)
  case etcdFlags
}

extension ServiceContext {
  /// Names a feature level as etcd's tools expect it: the previous release is one minor version lower.
  func version(of level: FeatureLevel) -> MinorVersion {
    guard var version = MinorVersion(version) else { preconditionFailure("the server's version is invalid") }
    version.minor -= Int(FeatureLevel.latest.rawValue - level.rawValue)
    return version
  }
}

extension MaintenanceService {
  /// A downgrade returns the cluster to the previous release's formats, so that its binary can start again.
  static let downgrade: UnaryBody = { call, message throws(GRPCStatus) in
    let request: Etcdserverpb_DowngradeRequest = try parse(message)
    switch request.action {
    case .validate, .enable:
      guard let target = MinorVersion(request.version) else {
        throw GRPCStatus(.invalidArgument, "etcdserver: wrong downgrade target version format")
      }
      try call.confirmRead { call throws(GRPCStatus) in
        try validateDowngrade(to: target, call.context)
        try finishDowngradeCall(call, setting: request.action == .enable ? .v1 : nil)
      }
    case .cancel:
      try call.confirmRead { call throws(GRPCStatus) in
        // As in etcd, cancelling nothing succeeds.
        guard call.context.keyspace.system.isDowngrading else {
          return try finishDowngradeCall(call, setting: nil)
        }
        try requireCurrentRelease(call.context, to: "cancel the downgrade")
        try finishDowngradeCall(call, setting: .latest)
      }
    case .UNRECOGNIZED: throw GRPCStatus(.unknown, "etcdserver: unknown method")
    }
  }

  private static func validateDowngrade(to target: MinorVersion, _ context: ServiceContext) throws(GRPCStatus)
  {
    guard target == context.version(of: .v1) else {
      throw GRPCStatus(.invalidArgument, "etcdserver: invalid downgrade target version")
    }
    let system = context.keyspace.system
    guard !system.isDowngrading else {
      throw GRPCStatus(.failedPrecondition, "etcdserver: cluster has a downgrade job in progress")
    }
    if let part = system.partNeedingV2 { throw GRPCStatus(preventingDowngrade: part) }
    if let obstacle = obstacleToPreviousRelease(context) {
      throw GRPCStatus(
        .failedPrecondition, "etcdserver: cannot downgrade, because the previous release \(obstacle)")
    }
    if system.level < .latest {
      try requireCurrentRelease(context, to: "downgrade before the upgrade is complete")
    }
  }

  /// Returns what would keep the previous release from running this cluster even in its own formats.
  private static func obstacleToPreviousRelease(_ context: ServiceContext) -> String? {
    switch context.limits.configurationSource {
    case .etcdFlags: return "has no `tern etcd`"
    case .file(let clusterID) where clusterID != context.member.identity.clusterID:
      return "cannot run a cluster that was restored from a snapshot or recovered with --force-new-cluster"
    case .file, nil: break
    }
    let usesTLS = context.member.status.members.flatMap(\.peerURLs).contains { $0.hasPrefix("https://") }
    return usesTLS ? "has no TLS; first move all members to plain peer URLs" : nil
  }

  /// A member of the previous release would stop at a command that changes the level.
  private static func requireCurrentRelease(_ context: ServiceContext, to purpose: String) throws(GRPCStatus)
  {
    let others = context.member.status.members.filter { $0.level != .latest }
    guard !others.isEmpty else { return }
    throw GRPCStatus(
      .failedPrecondition,
      """
      etcdserver: cannot \(purpose): these members are down or run the previous release: \
      \(others.map(\.name).joined(separator: ", "))
      """)
  }

  private static func finishDowngradeCall(_ call: UnaryCall, setting level: FeatureLevel?) throws(GRPCStatus)
  {
    if let level {
      return call.submit(.setLevel(level)) { call, _, _ throws(GRPCStatus) in
        try finishDowngradeCall(call, setting: nil)
      }
    }
    var response = Etcdserverpb_DowngradeResponse()
    response.header = call.context.header().message
    response.version = call.context.version(of: .latest).description
    call.respond(try serialize(response))
  }
}

extension GRPCStatus {
  init(preventingDowngrade part: SystemState.Part) {
    let reason =
      switch part {
      case .auth: "authentication; disable it, and delete all users and roles"
      case .alarms: "alarms; remove their cause, and disarm them"
      case .members: "added or removed members, and this cluster has some"
      }
    self.init(
      .failedPrecondition, "etcdserver: cannot downgrade, because the previous release has no \(reason)")
  }
}
