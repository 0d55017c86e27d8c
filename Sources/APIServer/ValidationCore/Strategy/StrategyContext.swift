package import KubeObject
package import KubeSchema

/// What the rules may know of a request besides the objects. Everything comes in: no rule asks a clock or for
/// chance.
package struct StrategyContext: Sendable {
  package var now: Timestamp
  /// The storage version of the kind that the object is in.
  package var kind: GroupVersionKind
  /// The group that the request was sent to; events have two.
  package var group: String
  package var resource = ""
  /// Empty for the resource itself.
  package var subresource = ""
  package var namespace = ""
  package var name = ""
  package var user = ""
  /// What else is known of the user.
  package var credentials: (uid: String, groups: [String], extra: [String: [String]]) = ("", [], [:])
  /// The unique id to give to a new object that needs one of its own.
  package var generateUID = ""

  package init(now: Timestamp, kind: GroupVersionKind, subresource: String = "") {
    self.now = now
    self.kind = kind
    group = kind.group
    self.subresource = subresource
  }
}
