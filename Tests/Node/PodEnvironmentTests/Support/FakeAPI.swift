import ControllerRuntime
import KubeObject
import KubeTypes
import Synchronization

@testable import PodEnvironment

final class FakeAPI: ObjectSource {
  struct State {
    var objects: [any ResourceView] = []
    var watches: [Int: (subscription: Subscription, report: @Sendable ([WatchUpdate]) -> Void)] = [:]
    var lastWatch = 0
    var isDown = false
    /// The number of token requests that are still to be forbidden.
    var refusals = 0
    var issuedTokens = 0
  }

  let state = Mutex(State())

  func put(_ object: any ResourceView) { change(object, isPresent: true) }
  func delete(_ object: any ResourceView) { change(object, isPresent: false) }

  private func change(_ object: any ResourceView, isPresent: Bool) {
    state.withLock { state in
      state.objects.removeAll { type(of: $0) == type(of: object) && $0.key == object.key }
      if isPresent { state.objects.append(object) }
      for watch in state.watches.values where watch.subscription.selects(object) {
        watch.report([isPresent ? .put(object.packed) : .remove(object.packed)])
      }
    }
  }

  func watch(_ subscription: Subscription, report: @escaping @Sendable ([WatchUpdate]) -> Void)
    -> @Sendable () -> Void
  {
    let id = state.withLock { state in
      state.lastWatch += 1
      state.watches[state.lastWatch] = (subscription, report)
      let objects = state.objects.filter(subscription.selects).map { $0.packed }
      report([
        state.isDown ? .disconnected(.serviceUnavailable("down")) : .replace(objects, resourceVersion: "1")
      ])
      return state.lastWatch
    }
    return { self.state.withLock { $0.watches[id] = nil } }
  }

  func get<Object: ResourceView>(_ type: Object.Type, _ key: ObjectKey) throws(APIStatus) -> Object {
    let objects = state.withLock { $0.isDown ? [] : $0.objects }
    guard let object = objects.compactMap({ $0 as? Object }).first(where: { $0.key == key }) else {
      throw .serviceUnavailable("down")
    }
    return object
  }

  var certificateRequests: [PodCertificateRequest] {
    state.withLock { $0.objects.compactMap { $0 as? PodCertificateRequest } }
  }

  func create(_ request: PodCertificateRequest) -> PodCertificateRequest {
    let created = request.with { $0.metadata.name = "req-\(certificateRequests.count)" }
    put(created)
    return created
  }

  func createToken(_ request: TokenRequest, for account: ObjectKey) throws(APIStatus) -> TokenRequest {
    let result: Result<Int, APIStatus> = state.withLock { state in
      if state.isDown { return .failure(.serviceUnavailable("down")) }
      state.refusals -= 1
      if state.refusals >= 0 {
        return .failure(APIStatus(code: 403, reason: "Forbidden", message: "unknown pod"))
      }
      state.issuedTokens += 1
      return .success(state.issuedTokens)
    }
    let number = try result.get()
    return request.with { $0.status.token = "token-\(number)" }
  }
}
