internal import Catalog
package import KubeObject
internal import KubeSchema

/// The requests that a webhook, a policy or a binding applies to.
package struct MatchResources: Sendable {
  /// nil matches every request.
  private let rules: [ResourceRule]?
  private let excluded: [ResourceRule]
  private let matchesEquivalents: Bool
  private let namespaceSelector: Result<LabelSelector, SelectorError>
  private let objectSelector: Result<LabelSelector, SelectorError>

  /// Reads a policy's `matchConstraints` or a binding's `matchResources`. Without rules it matches everything.
  package init(_ json: JSONValue) {
    let rules = json.array(at: "resourceRules")
    self.init(json, rules: rules.isEmpty ? nil : rules)
  }

  /// Reads a webhook. Without rules it matches nothing.
  package init(webhook: JSONValue) { self.init(webhook, rules: webhook.array(at: "rules")) }

  private init(_ json: JSONValue, rules: [JSONValue]?) {
    func selector(_ field: String) -> Result<LabelSelector, SelectorError> {
      Result { () throws(SelectorError) in try LabelSelector(json.optionalValue(at: field) ?? [:]) }
    }
    self.rules = rules?.map(ResourceRule.init)
    excluded = json.array(at: "excludeResourceRules").map(ResourceRule.init)
    matchesEquivalents = json.string(at: "matchPolicy") != "Exact"
    namespaceSelector = selector("namespaceSelector")
    objectSelector = selector("objectSelector")
  }

  /// Returns the version in which the rules match the request, or nil. The selectors are not considered.
  package func matchRules(_ request: AdmissionRequest) -> AdmissionVersion? {
    if !excluded.isEmpty, match(excluded, request) != nil { return nil }
    guard let rules else { return request.version }
    return match(rules, request)
  }

  /// Returns the version in which the rules and both selectors match the request, or nil.
  package func match(
    _ object: JSONValue?, _ request: AdmissionRequest, _ namespace: inout RequestNamespace
  ) async throws(APIStatus) -> AdmissionVersion? {
    guard let version = matchRules(request), try matchesObject(object, request) else { return nil }
    let selector = try Self.parsed(namespaceSelector)
    let isNamespace = request.scope.resource == .namespaces
    if selector.isEverything || (request.scope.namespace.isEmpty && !isNamespace) { return version }
    // A Namespace that is being written is selected by its new labels.
    let isWritten = isNamespace && request.scope.subresource.isEmpty && request.operation != .delete
    let labelled = isWritten ? object : try await namespace.object(request)
    return Self.selects(selector, labelled) ? version : nil
  }

  private func match(_ rules: [ResourceRule], _ request: AdmissionRequest) -> AdmissionVersion? {
    let candidates = rules.lazy.filter { $0.matchesInSomeVersion(request) }
    if candidates.contains(where: { $0.matches(request.scope.served.name) }) { return request.version }
    guard matchesEquivalents, !candidates.isEmpty else { return nil }
    let equivalents = request.equivalentVersions
    for rule in candidates {
      if let version = equivalents.first(where: { rule.matches($0.resource) }) { return version }
    }
    return nil
  }

  private func matchesObject(_ object: JSONValue?, _ request: AdmissionRequest) throws(APIStatus) -> Bool {
    let selector = try Self.parsed(objectSelector)
    if selector.isEverything { return true }
    // The options of a connection have no labels.
    if request.operation == .connect { return false }
    return Self.selects(selector, object) || Self.selects(selector, request.old)
  }

  private static func selects(_ selector: LabelSelector, _ object: JSONValue?) -> Bool {
    guard let object, !object.isNull else { return false }
    let labels = object.labels
    return selector.matches { labels[$0]?.string }
  }

  private static func parsed(_ selector: Result<LabelSelector, SelectorError>) throws(APIStatus)
    -> LabelSelector
  {
    do { return try selector.get() } catch { throw .internalError(error.message) }
  }
}

/// A `RuleWithOperations`, with the `resourceNames` of policies.
private struct ResourceRule: Sendable {
  private let operations: [AdmissionRequest.Operation]
  private let groups: [String]
  private let versions: [String]
  private let resources: [(name: String, subresource: String)]
  private let names: [String]
  private let scope: String

  init(_ json: JSONValue) {
    let listed = json.strings(at: "operations")
    let all: [AdmissionRequest.Operation] = [.create, .update, .delete, .connect]
    operations = all.filter { Self.includes(listed, $0.rawValue) }
    groups = json.strings(at: "apiGroups")
    versions = json.strings(at: "apiVersions")
    resources = json.strings(at: "resources").map { text in
      let name = text.prefix { $0 != "/" }
      return (String(name), String(text.dropFirst(name.count + 1)))
    }
    names = json.strings(at: "resourceNames")
    scope = json.optionalString(at: "scope") ?? "*"
  }

  /// Checks all that equivalent resources have in common, which includes the resource's name.
  func matchesInSomeVersion(_ request: AdmissionRequest) -> Bool {
    let (resource, subresource) = (request.scope.served.name.resource, request.scope.subresource)
    return operations.contains(request.operation)
      && resources.contains { Self.covers($0.name, resource) && Self.covers($0.subresource, subresource) }
      && Self.covers(scope, request.scope.namespace.isEmpty ? "Cluster" : "Namespaced")
      && (names.isEmpty || names.contains(request.scope.name))
  }

  func matches(_ name: GroupVersionResource) -> Bool {
    Self.includes(groups, name.group) && Self.includes(versions, name.version)
  }

  private static func covers(_ pattern: String, _ value: String) -> Bool {
    pattern == value || pattern == "*"
  }

  private static func includes(_ patterns: [String], _ value: String) -> Bool {
    patterns.contains { covers($0, value) }
  }
}
