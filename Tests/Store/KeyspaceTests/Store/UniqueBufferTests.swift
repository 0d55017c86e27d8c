import Bytes
import Testing

@testable import Keyspace

@Suite struct UniqueBufferTests {
  private final class Element {}

  @Test func `any history gives what an array gives, and releases each element`() {
    var numbers = SplitMix64(seed: 1)
    var (model, isSame) = ([Element](), true)

    do {
      var buffer = UniqueBuffer<Element>(capacity: 1)
      for _ in 0..<500 {
        let (element, index) = (Element(), numbers.below(model.count + 1))
        switch numbers.below(4) {
        case 0:
          buffer.append(element)
          model.append(element)
        case 1 where index < model.count:
          buffer[index] = element
          model[index] = element
        case 2:
          buffer.removeLast(min(index, 1))
          model.removeLast(min(index, 1))
        default:
          buffer.insert(element, at: index)
          model.insert(element, at: index)
        }
        for index in 0..<max(model.count, buffer.count) where buffer[index] !== model[index] {
          isSame = false
        }
      }
    }

    let areReleased = model.indices.allSatisfy { isKnownUniquelyReferenced(&model[$0]) }
    #expect(isSame && areReleased && model.count > 50)
  }
}
