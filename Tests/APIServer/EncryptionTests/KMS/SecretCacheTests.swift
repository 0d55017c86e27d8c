import Testing

@testable import Encryption

@Suite struct SecretCacheTests {
  @Test func `a full cache drops failures before proven secrets, which last for a day`() {
    var cache = SecretCache(capacity: 2)
    cache.record(.success([7]), for: [0], at: .zero)
    cache.markProven([7], for: [0])

    for digest in UInt8(1)...9 { cache.record(.failure(KMSFailure("down")), for: [digest], at: .seconds(1)) }

    #expect((UInt8(0)...9).filter { cache.answer(for: [$0], at: .seconds(1)) != nil } == [0, 9])
    #expect(cache.answer(for: [0], at: SecretCache.lifetime - .seconds(1)) == .success([7]))
    #expect(cache.answer(for: [0], at: SecretCache.lifetime) == nil)
  }

  @Test func `a failure is remembered while its call is repeated`() {
    var cache = SecretCache()
    for digest in UInt8(0)...1 { cache.record(.failure(KMSFailure("down")), for: [digest], at: .zero) }

    cache.removeExpired(at: SecretCache.retryPause, except: [[0]])

    #expect(cache.lastFailure(for: [0]) == KMSFailure("down"))
    #expect(cache.lastFailure(for: [1]) == nil)
  }
}
