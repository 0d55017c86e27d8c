import KubeObject
import Testing

/// Compares an object with an array of pairs, through random changes.
struct JSONObjectTests {
  private typealias Pairs = [(key: String, value: JSONValue)]

  private struct Numbers: RandomNumberGenerator {
    var state: UInt64

    mutating func next() -> UInt64 {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return state ^ state >> 32
    }
  }

  /// Many share their length and last byte, and half are too long to lie in the string itself.
  private static let keys = (0..<60).map {
    $0.isMultiple(of: 2) ? "\($0)k" : "\($0)-a-key-with-its-own-storage"
  }

  private func agree(_ object: JSONObject, _ pairs: Pairs) -> Bool {
    let values = Dictionary(uniqueKeysWithValues: pairs)
    return object.count == pairs.count && object.elementsEqual(pairs, by: ==)
      && Self.keys.allSatisfy { object[$0] == values[$0] }
  }

  /// Sets or removes a field, in one of the ways that there are.
  private func change(_ object: inout JSONObject, _ key: String, to value: JSONValue?, way: Int) {
    func assign(_ field: inout JSONValue?) { field = value }
    switch (way, value, object[key]) {
    case (0, _, _): assign(&object[key])
    case (1, nil, _): object.removeValue(forKey: key)
    case (1, let value?, nil): object.append(key, value)
    case (2, _, .some):
      object.edit { name, field in
        if name == key, let value { field = value }
        return name != key || value != nil
      }
    default: object[key] = value
    }
  }

  @Test(arguments: 1...4 as ClosedRange<UInt64>)
  func changesKeepOrderAndLeaveCopiesAlone(seed: UInt64) throws {
    var numbers = Numbers(state: seed)
    var (object, pairs) = (JSONObject(), Pairs())
    var copies: [(JSONObject, Pairs)] = []
    for step in 0..<1200 {
      // It grows beyond the 32 fields at which it gets an index, shrinks to a few, and does so again.
      let isSet = Int.random(in: 0..<10, using: &numbers) < ((step / 300).isMultiple(of: 2) ? 9 : 1)
      let key = try #require(Self.keys.randomElement(using: &numbers))
      let value: JSONValue? = isSet ? .string("the value that step \(step) has set") : nil
      if Int.random(in: 0..<8, using: &numbers) == 0 { copies.append((object, pairs)) }

      change(&object, key, to: value, way: .random(in: 0..<4, using: &numbers))

      switch (pairs.firstIndex { $0.key == key }, value) {
      case (let index?, let value?): pairs[index].value = value
      case (let index?, nil): pairs.remove(at: index)
      case (nil, let value?): pairs.append((key, value))
      case (nil, nil): break
      }
      try #require(agree(object, pairs), "step \(step)")
    }
    #expect(copies.allSatisfy { agree($0, $1) })
    #expect(copies.contains { $1.count > 40 } && copies.suffix(20).contains { $1.count < 16 })
  }
}
