package import ControllerRuntime
package import KubeClient
package import NIOCore

/// Connects a running `HostedComponent` with the I/O of its process. It can be used from any thread.
package struct ComponentLink<Hosted: HostedComponent>: Sendable {
  /// In the order in which they were decided, for one consumer. It ends when that is cancelled.
  package let effects: AsyncStream<Hosted.Effect>
  /// The component's connection to the API servers, for requests of the process.
  package let client: KubeClient
  /// Returns the page for `/metrics`, for a process that serves it itself.
  package let metrics: @Sendable () async -> [UInt8]
  private let driver: ComponentDriver<Hosted>

  init(
    _ driver: ComponentDriver<Hosted>, effects: AsyncStream<Hosted.Effect>, client: KubeClient,
    metrics: @escaping @Sendable () async -> [UInt8]
  ) {
    self.driver = driver
    self.effects = effects
    self.client = client
    self.metrics = metrics
  }

  /// The component's thread.
  package var loop: any EventLoop { driver.executor.loop }

  /// Gives the component an input of its own kind. Inputs arrive in the order in which they were sent.
  package func send(_ input: @escaping @Sendable (inout Hosted, ComponentTime) -> [ComponentOutput]) {
    loop.execute { driver.deliver(input) }
  }

  /// Runs another component on this one's thread and connections, for as long as `process` carries out its effects.
  /// Its readiness and metrics are not served.
  package func runSibling<Other: HostedComponent>(
    _ component: Other, process: @Sendable (ComponentLink<Other>) async -> Void
  ) async {
    let sibling = driver.sibling(component)
    let (effects, continuation) = AsyncStream.makeStream(of: Other.Effect.self)
    sibling.afterInputs = { for effect in $0.takeEffects() { continuation.yield(effect) } }
    await driver.executor.run { sibling.start() }
    await process(ComponentLink<Other>(sibling, effects: effects, client: client, metrics: metrics))
    await driver.executor.run { await sibling.detach() }
  }

  package func read<Value: Sendable>(
    _ value: @escaping @Sendable (Hosted, ComponentTime) -> Value
  ) async -> Value {
    await driver.executor.run { value(driver.component, driver.executor.time) }
  }
}
