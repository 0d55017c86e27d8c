import Console
import Testing

@Suite struct KeyTests {
  @Test("given arrow keys and other escape sequences, then their bytes are not taken for keys")
  func keys() {
    let bytes = Array("2\u{1B}[B\u{1B}OA\u{1B}[15~kx".utf8)

    #expect(Key.all(in: bytes) == [.select(1), .next, .previous, .kill, .killLeader])
  }
}
