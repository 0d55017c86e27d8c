package import KubeObject
package import KubeSchema
internal import ValidationCore

/// Completes an object with what its kind says where the client says nothing: first what the tables of types
/// know, then what the kind's rules do.
package enum Defaulting {
  package static func apply(_ object: inout JSONValue, as kind: GroupVersionKind) {
    StrategyTable[kind].strategy.applyDefaults(to: &object, as: kind)
  }
}
