package import KubeClient
package import KubeObject
internal import KubeTypes
internal import NIOCore
internal import NIOPosix
internal import PKI
internal import Timing

/// A Lease that one instance of a component renews while it runs, so that it can be seen while it stands by.
///
/// The Lease of an election names only the leader. A LeaseCandidate would name a standby, but its API is off by
/// default, and where it is on, creating one makes kube-apiserver choose the leader (KEP-4355). This follows the
/// identity Leases of API servers instead (KEP-1965). The roles of the scheduler and the controller manager let
/// them write Leases in kube-system but not delete them, so the name stays the same across restarts.
package struct InstanceLease: Sendable {
  private static let durationSeconds = 10
  private static let renewPeriod = Duration.seconds(3)
  /// A component starts beside its API server, so its first attempts fail until that server is ready.
  private static let failuresAtStart = 20

  let key: ObjectKey
  private let identity: String

  /// `identity` is the one that the instance has in `election`.
  package init(election: ObjectKey, identity: String) {
    let prefix = Self.prefix(for: election.name)
    let instance = Self.instanceName(in: identity).lowercased()
    var name = prefix + instance
    if !NameRules.dnsSubdomain(name).isEmpty {
      // A host name need not be a DNS name. The hash keeps those apart that differ only in what is dropped.
      let kept = instance.filter { $0.isASCII && ($0.isLetter || $0.isNumber) }.prefix(40)
      let hash = Hex.encode(SHA256.hash(Array(instance.utf8)).prefix(4))
      name = prefix + (kept.isEmpty ? hash : "\(kept)-\(hash)")
    }
    key = ObjectKey(namespace: election.namespace, name: name)
    self.identity = identity
  }

  /// Returns the name in Tern's `NAME_PID_UUID` or upstream's `NAME_UUID`. It may contain underscores itself.
  package static func instanceName(in identity: String) -> String {
    var parts = identity.split(separator: "_", omittingEmptySubsequences: false)
    if parts.count > 1 { parts.removeLast() }
    if parts.count > 1, parts.last.flatMap({ UInt32($0) }) != nil { parts.removeLast() }
    return parts.joined(separator: "_")
  }

  package static func prefix(for election: String) -> String { election + "." }

  /// Renews the Lease until the task is cancelled. `onFailure` is called once for the failures in a row.
  package func run(config: KubeConfig, userAgent: String, onFailure: (String) -> Void) async {
    var client: KubeClient
    do throws(KubeConfigError) {
      // A silent server is left, and a slow write is awaited.
      var options = KubeClient.Options()
      (options.pingAfter, options.monitorsServers) = (.seconds(2), true)
      client = try KubeClient(config, group: MultiThreadedEventLoopGroup.singleton, options: options)
    } catch {
      return onFailure("cannot renew the Lease \(key): \(error.message)")
    }
    defer { client.close() }
    client.userAgent = userAgent
    var (failures, tolerated) = (0, Self.failuresAtStart)
    var written: Lease?
    while !Task.isCancelled {
      do throws(APIStatus) {
        written = try await renew(written.take(), with: client)
        (failures, tolerated) = (0, 0)
      } catch {
        if failures == tolerated, !Task.isCancelled {
          onFailure("cannot renew the Lease \(key): \(error.message)")
        }
        failures += 1
      }
      try? await Task.sleep(for: Self.pause(at: .now()))
    }
  }

  /// All instances renew at the same whole seconds of the wall clock, and so share the syncs of the leaders' renewals.
  static func pause(at now: Timestamp) -> Duration {
    let clock = Duration.seconds(now.seconds) + .nanoseconds(now.nanoseconds)
    // A timer that fires slightly early by this clock must not cause a second renewal.
    return (clock + renewPeriod / 10).nextMultiple(of: renewPeriod) - clock
  }

  /// Returns the Lease to write, given the stored one. It is taken over at once from an earlier process.
  func renewed(_ stored: Lease?, at now: Timestamp) -> Lease {
    var lease = stored ?? Lease()
    lease.metadata.namespace = key.namespace
    lease.metadata.name = key.name
    if lease.spec.holderIdentity != identity { lease.spec.acquireTime = now }
    lease.spec.holderIdentity = identity
    lease.spec.leaseDurationSeconds = Self.durationSeconds
    lease.spec.renewTime = now
    return lease
  }

  /// Returns the stored Lease. Passing that as `last` saves the next renewal a read.
  private func renew(_ last: Lease?, with client: KubeClient) async throws(APIStatus) -> Lease {
    let collection = RequestText.path(Lease.resource, namespace: key.namespace)
    let path = collection + "/" + key.name
    if let last {
      do throws(APIStatus) {
        let body = renewed(last, at: Timestamp.now()).json.encoded()
        return Lease(try await client.raw("PUT", path, body: body).json())
      } catch {
        guard error.isConflict || error.isNotFound else { throw error }
      }
    }
    var stored: Lease?
    do throws(APIStatus) {
      stored = Lease(try await client.raw("GET", path).json())
    } catch {
      guard error.isNotFound else { throw error }
    }
    let body = renewed(stored, at: Timestamp.now()).json.encoded()
    let (method, target) = stored == nil ? ("POST", collection) : ("PUT", path)
    return Lease(try await client.raw(method, target, body: body).json())
  }
}
