internal import ControllerRuntime
internal import KubeClient
internal import KubeObject
internal import KubeSchema
internal import KubeTypes

/// One measurement of a pod.
struct PodSample: Equatable {
  /// In thousandths.
  var value: Int64
  /// The measurement covers the time from here on.
  var start = Timestamp(seconds: 0)
}

/// The requests to the three metrics APIs, and their responses. Adapters such as metrics-server serve them.
enum MetricsAPI: String {
  case resource, custom, external

  private static let customGroup = "custom.metrics.k8s.io"

  // MARK: Requests

  static func podUsage(in namespace: String, selector: LabelSelector) -> APIRequest {
    let resource = GroupVersionResource(group: "metrics.k8s.io", version: "v1beta1", resource: "pods")
    return .list(resource, namespace: namespace, ListOptions(labelSelector: selector.text))
  }

  static func podsMetric(
    _ metric: MetricIdentifier, in namespace: String, selector: LabelSelector, served: ServedResources
  ) throws(PolicyError) -> APIRequest {
    var request = try customMetric(metric, of: "pods", ObjectKey(namespace: namespace, name: "*"), served)
    request.parameters["labelSelector"] = selector.text
    return request
  }

  static func objectMetric(
    _ metric: MetricIdentifier, of object: CrossVersionObjectReference, in namespace: String,
    served: ServedResources
  ) throws(PolicyError) -> APIRequest {
    let kind = GroupVersionKind(referencedBy: object.apiVersion, kind: object.kind)
    guard kind.groupKind == Namespace.groupVersionKind.groupKind else {
      let resource = try served.resource(of: kind).groupResource.description
      return try customMetric(
        metric, of: resource, ObjectKey(namespace: namespace, name: object.name), served)
    }
    // Whichever namespace the autoscaler names, it may read only its own.
    var request = try customMetric(
      metric, of: "metrics", ObjectKey(namespace: namespace, name: metric.name), served)
    request.subresource = ""
    return request
  }

  static func externalMetric(_ metric: MetricIdentifier, in namespace: String) throws(PolicyError)
    -> APIRequest
  {
    // client-go sends every resource in lower case, so adapters know their metrics by that spelling.
    let resource = GroupVersionResource(
      group: "external.metrics.k8s.io", version: "v1beta1", resource: metric.name.lowercased())
    return .list(resource, namespace: namespace, ListOptions(labelSelector: try selector(of: metric)))
  }

  private static func customMetric(
    _ metric: MetricIdentifier, of resource: String, _ key: ObjectKey, _ served: ServedResources
  ) throws(PolicyError) -> APIRequest {
    guard let version = served.versions(of: customGroup).first(where: ["v1beta2", "v1beta1"].contains) else {
      throw custom.failure("no custom metrics API (\(customGroup)) registered")
    }
    var request = APIRequest.get(
      GroupVersionResource(group: customGroup, version: version, resource: resource), key,
      subresource: metric.name)
    let selector = try selector(of: metric)
    if !selector.isEmpty { request.parameters["metricLabelSelector"] = selector }
    return request
  }

  private static func selector(of metric: MetricIdentifier) throws(PolicyError) -> String {
    do { return try LabelSelector(metric.selector).text } catch { throw PolicyError(error.message) }
  }

  // MARK: Responses

  /// Returns at least one item, and for the metric of a single object exactly one.
  func items(of response: APIResponse, to request: APIRequest) throws(PolicyError) -> [JSONValue] {
    switch response {
    case .failure(let status):
      // Without an adapter the API server answers with a bare 404, which says nothing about what is missing.
      guard status.isNotFound, status.details?.name.isEmpty ?? true, !status.message.contains("metric") else {
        throw failure(status.message)
      }
      throw failure(
        "the server could not find the requested resource (get \(request.resource.groupResource))")
    case .success(let list):
      let items = list.array(at: "items")
      if self == .custom, request.parameters["labelSelector"] == nil, items.count != 1 {
        throw failure(
          "the custom metrics API server returned \(items.count) results when we asked for exactly one")
      }
      guard !items.isEmpty else { throw PolicyError("no metrics returned from \(rawValue) metrics API") }
      return items
    }
  }

  /// Reads PodMetrics. A pod for which a container's usage is missing is left out.
  static func usage(of resource: String, container: String?, in items: [JSONValue]) -> [String: PodSample] {
    var samples: [String: PodSample] = [:]
    for item in items {
      let containers = item.array(at: "containers").filter {
        container == nil || $0.string(at: "name") == container
      }
      let amounts = containers.compactMap { milliValue($0.at("usage", resource)) }
      guard !amounts.isEmpty, amounts.count == containers.count else { continue }
      let window = max(0, GoDuration.parse(item.string(at: "window")) ?? 0) / 1_000_000_000
      let end = Timestamp(rfc3339: item.string(at: "timestamp")) ?? Timestamp(seconds: 0)
      samples[item.name] = PodSample(value: amounts.clampedSum, start: end.adding(seconds: -window))
    }
    return samples
  }

  /// Reads the custom metrics of pods.
  static func podValues(in items: [JSONValue]) -> [String: PodSample] {
    var samples: [String: PodSample] = [:]
    for item in items {
      samples[item.string(at: "describedObject", "name")] = milliValue(item["value"]).map {
        PodSample(value: $0)
      }
    }
    return samples
  }

  /// Adds up custom or external metrics. A value that is no quantity must not pass for zero load.
  func total(of items: [JSONValue]) throws(PolicyError) -> Int64 {
    let values = items.compactMap { Self.milliValue($0["value"]) }
    guard values.count == items.count else { throw failure("a value is not a quantity") }
    return values.clampedSum
  }

  func failure(_ cause: String) -> PolicyError {
    PolicyError("unable to fetch metrics from \(rawValue) metrics API: \(shortened(cause))")
  }

  private static func milliValue(_ value: JSONValue?) -> Int64? {
    value.flatMap { Quantity(field: ViewStorage($0)) }?.milliValue
  }
}

extension Sequence<Int64> {
  var exactSum: Int128 { reduce(0) { $0 + Int128($1) } }
  var clampedSum: Int64 { Int64(clamping: exactSum) }
}
