internal import ControllerRuntime
internal import KubeObject
internal import KubeTypes

/// One entry of an autoscaler's `spec.metrics`: how to read it, and what its value proposes.
enum AutoscalerMetric {
  struct Proposal {
    let replicas: Int
    /// The metric as conditions and Events name it.
    let description: String
    let status: MetricStatus
  }

  case resource(String, container: String?, MetricTarget)
  case pods(PodsMetricSource)
  case object(ObjectMetricSource)
  case external(ExternalMetricSource)
  case unknown(type: String)

  init(_ spec: MetricSpec) {
    let known: Self? =
      switch spec.type {
      case "Resource": spec.resource.map { .resource($0.name, container: nil, $0.target) }
      case "ContainerResource":
        spec.containerResource.map { .resource($0.name, container: $0.container, $0.target) }
      case "Pods": spec.pods.map(Self.pods)
      case "Object": spec.object.map(Self.object)
      case "External": spec.external.map(Self.external)
      default: nil
      }
    self = known ?? .unknown(type: spec.type)
  }

  var needsDiscovery: Bool {
    switch self {
    case .pods, .object: true
    case .resource, .external, .unknown: false
    }
  }

  /// The reason of the condition and the Event if the metric cannot be used, and how a summary names it.
  var failure: (reason: String, subject: String) {
    switch self {
    case .resource(let name, nil, _): ("FailedGetResourceMetric", "\(name) resource")
    case .resource(_, let container?, _): ("FailedGetContainerResourceMetric", "\(container) container")
    case .pods: ("FailedGetPodsMetric", "pods")
    case .object: ("FailedGetObjectMetric", "object")
    case .external(let source): ("FailedGetExternalMetric", "\(source.metric.name) external")
    case .unknown(let type): ("InvalidMetricSourceType", type)
    }
  }

  /// What the summary of a round's failures puts before this metric's error.
  var failurePrefix: String {
    switch self {
    case .object(let source) where source.target.type == "AverageValue":
      "failed to get \(source.metric.name) object metric: "
    case .external(let source) where source.target.averageValue != nil:
      "failed to get \(source.metric.name) external metric: "
    case .external(let source): "failed to get external metric \(source.metric.name): "
    case .resource, .pods, .object, .unknown: ""
    }
  }

  func request(in namespace: String, selector: LabelSelector, served: ServedResources) throws(PolicyError)
    -> APIRequest
  {
    switch self {
    case .resource: MetricsAPI.podUsage(in: namespace, selector: selector)
    case .pods(let source):
      try MetricsAPI.podsMetric(source.metric, in: namespace, selector: selector, served: served)
    case .object(let source):
      try MetricsAPI.objectMetric(source.metric, of: source.describedObject, in: namespace, served: served)
    case .external(let source): try MetricsAPI.externalMetric(source.metric, in: namespace)
    case .unknown(let type): throw PolicyError("unknown metric source type \"\(type)\"")
    }
  }

  var api: MetricsAPI {
    switch self {
    case .resource, .unknown: .resource
    case .pods, .object: .custom
    case .external: .external
    }
  }

  /// `items` are those of the response to `request`, or why there are none.
  func proposal(
    from items: Result<[JSONValue], PolicyError>, in namespace: String, _ calculator: ReplicaCalculator
  ) throws(PolicyError) -> Proposal {
    switch self {
    case .resource(let name, let container, let target):
      do throws(PolicyError) {
        let items = try items.get(or: "unable to get metrics for resource \(name)")
        return try Self.propose(name, container: container, target, items, calculator)
      } catch {
        throw PolicyError(
          "failed to get \(name) \(target.averageValue == nil ? "utilization" : "usage"): \(error)")
      }
    case .pods(let source):
      return try Self.propose(source, items.get(or: "unable to get metric \(source.metric.name)"), calculator)
    case .object(let source):
      let object = source.describedObject
      let place = "on \(object.kind) \(namespace)/\(object.name)"
      return try Self.propose(
        source, items.get(or: "unable to get metric \(source.metric.name) \(place)"), calculator)
    case .external(let source):
      let name = "\(namespace)/\(source.metric.name)/\(source.metric.selector.text)"
      return try Self.propose(source, items.get(or: "unable to get external metric \(name)"), calculator)
    case .unknown(let type):
      throw PolicyError("unknown metric source type \"\(type)\"")
    }
  }

  private static func propose(
    _ name: String, container: String?, _ target: MetricTarget, _ items: [JSONValue],
    _ calculator: ReplicaCalculator
  ) throws(PolicyError) -> Proposal {
    let samples = MetricsAPI.usage(of: name, container: container, in: items)
    var current = MetricValueStatus()
    let (replicas, average, description): (Int, Int64, String)
    if let amount = target.averageValue {
      (replicas, average) = try calculator.replicas(samples, isCPU: name == "cpu", average: positive(amount))
      description = "\(name) resource"
    } else if let percent = target.averageUtilization, percent > 0 {
      let result = try calculator.replicas(samples, of: name, container: container, utilization: percent)
      (replicas, average, current.averageUtilization) = (result.replicas, result.average, result.utilization)
      description =
        "\(name) \(container == nil ? "" : "container ")resource utilization (percentage of request)"
    } else {
      throw PolicyError(
        "invalid resource metric source: neither an average utilization target nor an average value (usage) "
          + "target was set")
    }
    let isBytes = name == "memory" && average.isMultiple(of: 1000)
    current.averageValue = isBytes ? Quantity(average / 1000, format: .binarySI) : Quantity(milli: average)
    var status = MetricStatus()
    if let container {
      status.type = "ContainerResource"
      status.containerResource = ContainerResourceMetricStatus.with {
        ($0.name, $0.container, $0.current) = (name, container, current)
      }
    } else {
      status.type = "Resource"
      status.resource = ResourceMetricStatus.with { ($0.name, $0.current) = (name, current) }
    }
    return Proposal(replicas: replicas, description: description, status: status)
  }

  private static func propose(
    _ source: PodsMetricSource, _ items: [JSONValue], _ calculator: ReplicaCalculator
  ) throws(PolicyError) -> Proposal {
    let (replicas, average) = try calculator.replicas(
      MetricsAPI.podValues(in: items), isCPU: false, average: positive(source.target.averageValue))
    var status = MetricStatus()
    status.type = "Pods"
    status.pods = PodsMetricStatus.with {
      $0.metric = source.metric
      $0.current.averageValue = Quantity(milli: average)
    }
    return Proposal(replicas: replicas, description: "pods metric \(source.metric.name)", status: status)
  }

  private static func propose(
    _ source: ObjectMetricSource, _ items: [JSONValue], _ calculator: ReplicaCalculator
  ) throws(PolicyError) -> Proposal {
    let isShared = source.target.type == "AverageValue"
    let (replicas, current) = try propose(
      MetricsAPI.custom.total(of: items), source.target, isShared, calculator)
    var status = MetricStatus()
    status.type = "Object"
    status.object = ObjectMetricStatus.with {
      ($0.metric, $0.describedObject, $0.current) = (source.metric, source.describedObject, current)
    }
    // Upstream's message takes a shared metric of an object for an external one.
    let description =
      isShared
      ? "external metric \(source.metric.name)(\(source.metric.selector.text))"
      : "\(source.describedObject.kind) metric \(source.metric.name)"
    return Proposal(replicas: replicas, description: description, status: status)
  }

  private static func propose(
    _ source: ExternalMetricSource, _ items: [JSONValue], _ calculator: ReplicaCalculator
  ) throws(PolicyError) -> Proposal {
    let isShared = source.target.averageValue != nil
    let (replicas, current) = try propose(
      MetricsAPI.external.total(of: items), source.target, isShared, calculator)
    var status = MetricStatus()
    status.type = "External"
    status.external = ExternalMetricStatus.with { ($0.metric, $0.current) = (source.metric, current) }
    let description = "external metric \(source.metric.name)(\(source.metric.selector.text))"
    return Proposal(replicas: replicas, description: description, status: status)
  }

  private static func propose(
    _ value: Int64, _ target: MetricTarget, _ isShared: Bool, _ calculator: ReplicaCalculator
  ) throws(PolicyError) -> (Int, MetricValueStatus) {
    guard isShared else {
      let replicas = try calculator.replicas(value, target: positive(target.value))
      return (replicas, MetricValueStatus.with { $0.value = Quantity(milli: value) })
    }
    let (replicas, average) = calculator.replicas(sharing: value, average: try positive(target.averageValue))
    return (replicas, MetricValueStatus.with { $0.averageValue = Quantity(milli: average) })
  }

  private static func positive(_ target: Quantity?) throws(PolicyError) -> Int64 {
    guard let target, target.sign > 0 else {
      throw PolicyError("invalid metric source: the target has no positive value of its type")
    }
    return target.milliValue
  }
}

extension Result where Failure == PolicyError {
  /// Returns the value, or throws the error with a prefix.
  fileprivate func get(or prefix: String) throws(PolicyError) -> Success {
    try mapError { PolicyError("\(prefix): \($0)") }.get()
  }
}
