import Sharding
import Synchronization
import Testing

@Suite struct PublishedTests {
  @Test func `no thread reads an older value than another has read before`() async {
    let number = Published(0)
    let highest = Atomic(0)
    let staleReads = Atomic(0)

    await onThreads(6) { thread in
      for _ in 0..<5000 {
        if thread < 2 { number.update { $0 += 1 } }
        let seen = highest.load(ordering: .acquiring)
        let value = number.current
        if value < seen { staleReads.add(1, ordering: .relaxed) }
        highest.max(value, ordering: .releasing)
      }
    }

    let stale = staleReads.load(ordering: .relaxed)
    #expect(stale == 0 && number.current == 10_000)
  }

  @Test func `a change leaves no copy of the old value with any thread`() async {
    let numbers = Published(Array(0..<1000))
    await onThreads(4) { _ in _ = numbers.current }
    let address = { numbers.read { $0.withUnsafeBytes { Int(bitPattern: $0.baseAddress) } } }
    let before = address()

    numbers.update { $0[0] = 7 }

    #expect(address() == before && numbers.current[0] == 7)
  }

  @Test func `a result of nil is read once`() {
    let name = Published<String?>(nil)
    var reads = 0

    for _ in 0..<2 {
      _ = name.read { (name: String?) -> String? in
        reads += 1
        return name
      }
    }

    #expect(reads == 2)
  }
}
