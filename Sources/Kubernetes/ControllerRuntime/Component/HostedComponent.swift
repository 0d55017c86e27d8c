/// A component that also acts outside the API, as a proxy does on the packet filter. It only decides: its process
/// carries out the effects, and reports back through a `ComponentLink`.
package protocol HostedComponent: Component {
  associatedtype Effect: Sendable

  /// The host calls this after each batch of inputs, so changes that arrive together can become one effect.
  mutating func takeEffects() -> [Effect]
}
