internal import Host
package import HostNetworking
package import KubeClient
package import KubeObject
package import MachineState
package import WireGuard

/// The flags of `tern init` that concern the whole cluster. Nil keeps the default, or what a backup has.
package struct SettingsChoice: Sendable {
  package var floatingAddress: IPAddress?
  package var externalEndpoint: ServerAddress?
  package var podNetwork: CIDR?
  package var serviceNetwork: CIDR?
  /// Either makes the cluster dual-stack.
  package var secondaryPodNetwork: CIDR?
  package var secondaryServiceNetwork: CIDR?
  package var networkMode: NetworkMode?
  package var podEncryption: PodEncryption?
  package var loadBalancerPool: String?
  package var podsOnMasters: ClusterSettings.PodsOnMasters?
  package var certificateLifetime: Duration?
  package var evictionDelay: EvictionDelay?
  var hasExternalCloudProvider = false

  package init() {}

  /// Returns the settings of a cluster whose only master is `master`, or throws if they cannot work.
  func applied(to base: ClusterSettings, master: ClusterSettings.Master) throws(CommandFailure)
    -> ClusterSettings
  {
    var settings = base
    settings.masters = [master]
    // A backup may be from the middle of a change.
    (settings.changingAddresses, settings.rollout) = ([], nil)
    if floatingAddress != nil || externalEndpoint != nil {
      (settings.floatingAddress, settings.externalEndpoint) = (floatingAddress, externalEndpoint)
    }
    chooseRanges(for: &settings, isNew: base.masters.isEmpty)
    settings.networkMode = networkMode ?? base.networkMode
    settings.podEncryption = podEncryption ?? (base.podEncryption == .on ? .on : .off)
    settings.loadBalancerPool = loadBalancerPool ?? base.loadBalancerPool
    if base.masters.isEmpty { settings.nodeLoadBalancers = true }
    if hasExternalCloudProvider, !base.hasExternalCloudProvider {
      settings.flags[.cloudControllerManager].append(ExternalCloud.flag)
      // The cloud's manager takes every Service without a class, so the two would overwrite each other's addresses.
      settings.nodeLoadBalancers = false
    }
    settings.podsOnMasters = podsOnMasters ?? base.podsOnMasters
    settings.certificateLifetime =
      certificateLifetime.map { .seconds($0.components.seconds) } ?? base.certificateLifetime
    evictionDelay?.apply(to: &settings.flags)
    if let problem = problem(of: settings) { throw CommandFailure(problem, status: .usage) }
    return settings
  }

  private func chooseRanges(for settings: inout ClusterSettings, isNew: Bool) {
    func canonical(_ range: CIDR?) -> CIDR? { range.flatMap { CIDR($0.text) } }
    let standard = ClusterSettings(name: "", masters: [])
    let ipv4 = (pods: standard.podNetwork, services: standard.serviceNetwork)
    let ipv6 = (pods: CIDR("fd00:10:244::/56")!, services: CIDR("fd00:10:96::/112")!)
    let (first, second) = settings.masters[0].address.isIPv6 ? (ipv6, ipv4) : (ipv4, ipv6)
    settings.podNetwork = canonical(podNetwork) ?? (isNew ? first.pods : settings.podNetwork)
    settings.serviceNetwork = canonical(serviceNetwork) ?? (isNew ? first.services : settings.serviceNetwork)
    guard secondaryPodNetwork != nil || secondaryServiceNetwork != nil else { return }
    settings.secondaryPodNetwork =
      canonical(secondaryPodNetwork) ?? settings.secondaryPodNetwork ?? second.pods
    settings.secondaryServiceNetwork =
      canonical(secondaryServiceNetwork) ?? settings.secondaryServiceNetwork ?? second.services
  }

  /// An adopted cluster may have settings that `tern init` would not choose, and its backup must still be restored.
  private func problem(of settings: ClusterSettings) -> String? {
    let own = settings.masters[0].address
    if floatingAddress != nil, externalEndpoint != nil {
      return "give either --address or --endpoint"
    }
    if settings.podEncryption == .on, settings.networkMode == .external {
      return SettingsRequest.externalNetwork
    }
    if let floating = settings.floatingAddress,
      floating == own || floating.family != own.family || !floating.isGlobalUnicast
    {
      return "--address must be an unused address on the link of \(own.text), not \(floating.text)"
    }
    for (index, (pods, services)) in zip(settings.podNetworks, settings.serviceNetworks).enumerated() {
      if let problem = problem(pods: pods, services: services, isFirst: index == 0, in: settings) {
        return problem
      }
    }
    return loadBalancerPool != nil || floatingAddress != nil || externalEndpoint != nil
      ? settings.poolProblem : nil
  }

  private func problem(pods: CIDR, services: CIDR, isFirst: Bool, in settings: ClusterSettings) -> String? {
    if pods.contains(services.network) || services.contains(pods.network) {
      return "--pod-network \(pods.text) overlaps --service-network \(services.text)"
    }
    let own = settings.masters[0].address
    let isIPv6 = own.isIPv6 == isFirst
    // Each node gets a /24 or a /64, and the DNS Service the tenth address.
    let ranges = [
      ("--pod-network", pods, isIPv6 ? 48...64 : 8...24),
      ("--service-network", services, isIPv6 ? 108...124 : 12...28),
    ]
    let chosen = [podNetwork, serviceNetwork, secondaryPodNetwork, secondaryServiceNetwork].map { $0?.text }
    for (flag, range, prefixes) in ranges {
      guard range.address.isIPv6 == isIPv6, !chosen.contains(range.text) || prefixes.contains(range.prefix)
      else {
        let wanted =
          isFirst
          ? "be a range of the family of \(own.text)" : "have a range of the other family as its second"
        return
          "\(flag) must \(wanted), from /\(prefixes.lowerBound) to /\(prefixes.upperBound), not \(range.text)"
      }
      if let taken = [own, settings.floatingAddress].compactMap(\.self).first(where: range.contains) {
        return "\(flag) \(range.text) contains \(taken.text). Choose a range that nothing else uses."
      }
    }
    return nil
  }
}
