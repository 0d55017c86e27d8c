import ArgumentParser
import CommandSupport
import ComponentSupport
import KubeObject
import NodeControllers

/// The flags of the node lifecycle and pod CIDR controllers.
struct NodeControllerOptions: ParsableArguments {
  @Option(
    defaultAsFlag: true, parsing: .next,
    help: ArgumentHelp(
      "Give each node a pod CIDR from --cluster-cidr. Off by default.", valueName: "true|false"))
  var allocateNodeCidrs: BooleanArgument?

  @Option(
    help: ArgumentHelp(
      "Range of pod IPs. For dual-stack, two ranges separated by a comma.", valueName: "cidrs"))
  var clusterCidr: String?

  @Option(help: ArgumentHelp("Ranges of service IPs, which no node gets.", valueName: "cidrs"))
  var serviceClusterIPRange: String?

  @Option(
    help: ArgumentHelp("Prefix length of a node's pod CIDR in a single-stack cluster.", valueName: "bits"))
  var nodeCidrMaskSize: Int?

  @Option(
    name: .customLong("node-cidr-mask-size-ipv4"),
    help: ArgumentHelp("Prefix length of a node's IPv4 pod CIDR.", valueName: "bits"))
  var maskSizeIPv4 = 24

  @Option(
    name: .customLong("node-cidr-mask-size-ipv6"),
    help: ArgumentHelp("Prefix length of a node's IPv6 pod CIDR.", valueName: "bits"))
  var maskSizeIPv6 = 64

  @Option(
    help: ArgumentHelp(
      "Time that a node may be silent, unless its Lease states its own.", valueName: "duration"))
  var nodeMonitorGracePeriod: DurationArgument = 50

  @Option(help: ArgumentHelp("Has no effect: each node has its own timer.", valueName: "duration"))
  var nodeMonitorPeriod: DurationArgument?

  @Option(help: ArgumentHelp("Time that a new node may take to post its status.", valueName: "duration"))
  var nodeStartupGracePeriod: DurationArgument = 60

  @Option(
    help: ArgumentHelp("Failed nodes a second whose pods are evicted, in each zone.", valueName: "rate"))
  var nodeEvictionRate = 0.1

  @Option(help: ArgumentHelp("That rate in a large zone that is unhealthy.", valueName: "rate"))
  var secondaryNodeEvictionRate = 0.01

  @Option(help: ArgumentHelp("Nodes above which a zone is large.", valueName: "count"))
  var largeClusterSizeThreshold = 50

  @Option(help: ArgumentHelp("Share of failed nodes at which a zone is unhealthy.", valueName: "fraction"))
  var unhealthyZoneThreshold = 0.55

  @Option(
    help: ArgumentHelp(
      "Time that a node is lost before those of its pods that can run elsewhere are evicted.",
      valueName: "duration"))
  var lostNodeEvictionDelay: DurationArgument = 30

  @Option(
    help: ArgumentHelp(
      "Count the tolerations of 30s that Tern 0.4.0 gave to pods as 300s.", valueName: "true|false"))
  var extendFormerTolerations = false

  func validate() throws { try allocateNodeCidrs?.validate("--allocate-node-cidrs") }

  func settings() throws -> NodeControllerSet.Settings {
    var settings = NodeControllerSet.Settings()
    settings.nodeMonitorGracePeriod = nodeMonitorGracePeriod.duration
    settings.nodeStartupGracePeriod = nodeStartupGracePeriod.duration
    settings.lostNodeEvictionDelay = lostNodeEvictionDelay.duration
    settings.extendsFormerTolerations = extendFormerTolerations
    settings.nodeEvictionRate = try Self.checked(nodeEvictionRate, in: 0...1e6, "--node-eviction-rate")
    settings.secondaryNodeEvictionRate = try Self.checked(
      secondaryNodeEvictionRate, in: 0...1e6, "--secondary-node-eviction-rate")
    settings.largeClusterSizeThreshold = largeClusterSizeThreshold
    settings.unhealthyZoneThreshold = try Self.checked(
      unhealthyZoneThreshold, in: 0...1, "--unhealthy-zone-threshold")
    if allocateNodeCidrs?.isTrue == true { try addRanges(to: &settings) }
    if let problem = settings.problem { throw ValidationError(problem) }
    return settings
  }

  private func addRanges(to settings: inout NodeControllerSet.Settings) throws {
    settings.clusterCIDRs = try Self.ranges(clusterCidr, "--cluster-cidr")
    settings.serviceCIDRs = try Self.ranges(serviceClusterIPRange, "--service-cluster-ip-range")
    guard !settings.clusterCIDRs.isEmpty else {
      throw ValidationError("--allocate-node-cidrs needs --cluster-cidr, such as 10.244.0.0/16")
    }
    guard nodeCidrMaskSize == nil || settings.clusterCIDRs.count == 1 else {
      throw ValidationError(
        "with two ranges, use --node-cidr-mask-size-ipv4 and -ipv6, not --node-cidr-mask-size")
    }
    settings.nodeCIDRMaskSizeIPv4 = try Self.checked(
      nodeCidrMaskSize ?? maskSizeIPv4, in: 0...128, "the mask size")
    settings.nodeCIDRMaskSizeIPv6 = try Self.checked(
      nodeCidrMaskSize ?? maskSizeIPv6, in: 0...128, "the mask size")
  }

  private static func ranges(_ text: String?, _ flag: String) throws -> [CIDR] {
    try (text ?? "").split(separator: ",").map { part in
      guard let range = CIDR(part.filter { $0 != " " }) else {
        throw ValidationError("\(flag): expected a CIDR range such as 10.244.0.0/16, not '\(part)'")
      }
      return range
    }
  }
}

extension ParsableArguments {
  /// Returns the flag's value if it is in the range.
  static func checked<Value>(_ value: Value, in range: ClosedRange<Value>, _ flag: String) throws -> Value {
    guard range.contains(value) else {
      throw ValidationError(
        "\(flag) must be between \(range.lowerBound) and \(range.upperBound), not \(value)")
    }
    return value
  }
}
