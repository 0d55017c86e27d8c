internal import CloudController
internal import Host
package import KubeClient
package import KubeObject
package import MachineState

/// The flags of `tern init` that concern the whole cluster. Nil keeps the default, or what a backup has.
package struct SettingsChoice: Sendable {
  package var floatingAddress: IPAddress?
  package var externalEndpoint: ServerAddress?
  package var podNetwork: CIDR?
  package var serviceNetwork: CIDR?
  package var loadBalancerPool: String?
  package var podsOnMasters: ClusterSettings.PodsOnMasters?
  package var certificateLifetime: Duration?

  package init() {}

  /// Returns the settings of a cluster whose only master is `master`, or throws if they cannot work.
  func applied(to base: ClusterSettings, master: ClusterSettings.Master) throws(CommandFailure)
    -> ClusterSettings
  {
    var settings = base
    settings.masters = [master]
    if floatingAddress != nil || externalEndpoint != nil {
      (settings.floatingAddress, settings.externalEndpoint) = (floatingAddress, externalEndpoint)
    }
    settings.podNetwork = podNetwork.flatMap { CIDR($0.text) } ?? base.podNetwork
    settings.serviceNetwork = serviceNetwork.flatMap { CIDR($0.text) } ?? base.serviceNetwork
    settings.loadBalancerPool = loadBalancerPool ?? base.loadBalancerPool
    settings.podsOnMasters = podsOnMasters ?? base.podsOnMasters
    settings.certificateLifetime =
      certificateLifetime.map { .seconds($0.components.seconds) } ?? base.certificateLifetime
    if let problem = problem(of: settings) { throw CommandFailure(problem, status: .usage) }
    return settings
  }

  /// An adopted cluster may have settings that `tern init` would not choose, and its backup must still be restored.
  private func problem(of settings: ClusterSettings) -> String? {
    let (pods, services, own) = (settings.podNetwork, settings.serviceNetwork, settings.masters[0].address)
    if floatingAddress != nil, externalEndpoint != nil {
      return "give either --address or --endpoint"
    }
    if let floating = settings.floatingAddress,
      floating == own || floating.family != own.family || !floating.isGlobalUnicast
    {
      return "--address must be an unused address on the link of \(own.text), not \(floating.text)"
    }
    if pods.contains(services.network) || services.contains(pods.network) {
      return "--pod-network \(pods.text) overlaps --service-network \(services.text)"
    }
    // Each node gets a /24 or a /64, and the DNS Service the tenth address.
    let ranges = [
      ("--pod-network", pods, own.isIPv6 ? 48...64 : 8...24),
      ("--service-network", services, own.isIPv6 ? 108...124 : 12...28),
    ]
    for (flag, range, prefixes) in ranges {
      let isChosen = [podNetwork?.text, serviceNetwork?.text].contains(range.text)
      guard range.address.family == own.family, !isChosen || prefixes.contains(range.prefix) else {
        return "\(flag) must be a range of the family of \(own.text), from /\(prefixes.lowerBound) to "
          + "/\(prefixes.upperBound), not \(range.text)"
      }
      if let taken = [own, settings.floatingAddress].compactMap(\.self).first(where: range.contains) {
        return "\(flag) \(range.text) contains \(taken.text). Choose a range that nothing else uses."
      }
    }
    do { _ = try AddressPool(settings.loadBalancerPool ?? "") } catch {
      return "--load-balancer-pool: \(error)"
    }
    return nil
  }
}
