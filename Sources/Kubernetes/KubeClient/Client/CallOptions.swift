package import KubeObject

/// Which objects, as of when, and how many at a time: for lists and watches.
package struct ListOptions: Sendable, Equatable {
  package var labelSelector = ""
  package var fieldSelector = ""
  /// nil: the newest state.
  package var resourceVersion: String?
  package var resourceVersionMatch: String?
  /// Of a page; 0: no pages.
  package var limit = 0
  /// The `continue` of the page before.
  package var continuation = ""
  package var timeoutSeconds: Int?
  package var allowsBookmarks = false
  /// Only `metadata` of each object, as PartialObjectMetadata.
  package var onlyMetadata = false
  /// A watch may leave out updates that change neither owners, finalizers nor deletion. Only Tern's do.
  package var onlyOwnership = false
  /// Pods need only have what network policies look at. Tern's servers ask for the right `pods/addresses` then.
  package var onlyAddresses = false
  /// The first and the last name of the nodes whose changes, or whose pods' changes, a watch needs. Only Tern's
  /// servers leave out the others.
  package var nodeRange: [String] = []

  package init(labelSelector: String = "", fieldSelector: String = "", limit: Int = 0) {
    self.labelSelector = labelSelector
    self.fieldSelector = fieldSelector
    self.limit = limit
  }

  package var query: [(name: String, value: String)] {
    var query: [(name: String, value: String)] = []
    if !labelSelector.isEmpty { query.append(("labelSelector", labelSelector)) }
    if !fieldSelector.isEmpty { query.append(("fieldSelector", fieldSelector)) }
    if let resourceVersion { query.append(("resourceVersion", resourceVersion)) }
    if let resourceVersionMatch { query.append(("resourceVersionMatch", resourceVersionMatch)) }
    if limit > 0 { query.append(("limit", String(limit))) }
    if !continuation.isEmpty { query.append(("continue", continuation)) }
    if let timeoutSeconds { query.append(("timeoutSeconds", String(timeoutSeconds))) }
    if allowsBookmarks { query.append(("allowWatchBookmarks", "true")) }
    if onlyOwnership { query.append((WellKnownParameter.onlyOwnership, "true")) }
    if onlyAddresses { query.append((WellKnownParameter.onlyAddresses, "true")) }
    if !nodeRange.isEmpty { query.append((WellKnownParameter.nodeRange, nodeRange.joined(separator: ","))) }
    return query
  }
}

package struct DeleteOptions: Sendable {
  package enum Propagation: String, Sendable {
    case background = "Background"
    case foreground = "Foreground"
    case orphan = "Orphan"
  }

  package var propagation: Propagation?
  package var gracePeriodSeconds: Int?
  /// Only the object with this uid, and at this resource version.
  package var uid = ""
  package var resourceVersion = ""
  package var isDryRun = false

  package init(propagation: Propagation? = nil, gracePeriodSeconds: Int? = nil, uid: String = "") {
    self.propagation = propagation
    self.gracePeriodSeconds = gracePeriodSeconds
    self.uid = uid
  }

  package var json: JSONValue {
    var options: JSONValue = ["kind": "DeleteOptions", "apiVersion": "v1"]
    if let gracePeriodSeconds { options["gracePeriodSeconds"] = .number(JSONNumber(gracePeriodSeconds)) }
    if let propagation { options["propagationPolicy"] = .string(propagation.rawValue) }
    if !uid.isEmpty { options.set("preconditions", "uid", to: .string(uid)) }
    if !resourceVersion.isEmpty {
      options.set("preconditions", "resourceVersion", to: .string(resourceVersion))
    }
    if isDryRun { options["dryRun"] = ["All"] }
    return options
  }
}

package enum PatchType: String, Sendable {
  case json = "application/json-patch+json"
  case merge = "application/merge-patch+json"
  case strategicMerge = "application/strategic-merge-patch+json"
  /// Server-side apply; needs a field manager.
  case apply = "application/apply-patch+yaml"
}
