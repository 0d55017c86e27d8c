import ControllerRuntime
import KubeObject
import KubeTypes
import Testing

@testable import PodEnvironment

struct SourceCacheTests {
  private let key = ObjectKey(namespace: "shop", name: "config")
  private let first = SubscriptionID(1)
  private var cache = SourceCache()

  private func pod(_ uid: String) throws -> Pod {
    try makePod(
      "enableServiceLinks: false, containers: [{envFrom: [{configMapRef: {name: config}}]}]", uid: uid)
  }

  private func listed(_ map: ConfigMap) -> [WatchUpdate] { [.replace([map.packed], resourceVersion: "1")] }

  @Test mutating func podsShareAWatchUntilTheLastIsGone() throws {
    #expect(cache.add(try pod("a")).first == .start(first, Subscription(ConfigMap.self, key)))
    #expect(cache.add(try pod("b")) == [])
    #expect(
      cache.apply(listed(try makeConfigMap("")), from: first) == [
        .refresh(podUID: "a"), .refresh(podUID: "b"),
      ])
    #expect(cache.remove(podUID: "a") == [])
    #expect(cache.remove(podUID: "b") == [.stop(first), .stop(SubscriptionID(2))])
    #expect(cache.apply(listed(try makeConfigMap("")), from: first) == [])
  }

  @Test mutating func anOptionalObjectIsNotMissingBeforeItsWatchSaysSo() throws {
    _ = cache.add(try pod("a"))
    _ = cache.apply([.disconnected(.serviceUnavailable("down"))], from: first)
    #expect(
      failure { try cache.get(ConfigMap.self, key, isOptional: true) as Any }
        == "cannot read configmap \"config\": down")

    _ = cache.apply(
      listed(try makeConfigMap("a: b")) + [.disconnected(.serviceUnavailable("down"))], from: first)
    #expect(try cache.get(ConfigMap.self, key, isOptional: false)?.data["a"] == "b")
  }

  @Test mutating func anImmutableObjectIsWatchedOnlyUntilItIsReadAndAgainForANewPod() throws {
    _ = cache.add(try pod("a"))
    let immutable = try makeConfigMap("", more: "immutable: true")
    #expect(cache.apply(listed(immutable), from: first) == [.stop(first), .refresh(podUID: "a")])
    #expect(cache.add(try pod("a")) == [])
    #expect(cache.add(try pod("b")) == [.start(SubscriptionID(3), Subscription(ConfigMap.self, key))])
  }

  @Test mutating func aNewPodRestartsARefusedWatch() throws {
    _ = cache.add(try pod("a"))
    _ = cache.apply([.disconnected(APIStatus(code: 403, reason: "Forbidden", message: ""))], from: first)
    #expect(
      cache.add(try pod("b")) == [.stop(first), .start(SubscriptionID(3), Subscription(ConfigMap.self, key))])
  }
}
