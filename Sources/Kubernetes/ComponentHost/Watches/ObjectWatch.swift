package import ControllerRuntime
package import KubeClient
internal import KubeObject
package import NIOCore

/// Lists and watches objects for code that is not a component, resuming and relisting until it is stopped.
package struct ObjectWatch: Sendable {
  private let reflector: Reflector
  private let loop: any EventLoop

  /// `report` is called on the loop, in order.
  package init(
    _ subscription: Subscription, client: KubeClient, on loop: any EventLoop,
    report: @escaping @Sendable ([WatchUpdate]) -> Void
  ) {
    var client = client
    client.traffic = .watches
    let reflector = Reflector(
      subscription, client: client, executor: ComponentExecutor(loop)
    ) { if !$0.isEmpty { report($0) } }
    self.reflector = reflector
    self.loop = loop
    loop.execute { reflector.start() }
  }

  /// Updates that are under way may still be reported.
  package func stop() {
    loop.execute { reflector.stop() }
  }
}
