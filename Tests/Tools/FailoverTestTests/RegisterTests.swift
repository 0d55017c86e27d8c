import Testing

@testable import FailoverTest

@Suite("Register")
struct RegisterTests {
  private let register = Register(key: "k", value: 3, revision: 10, indeterminate: 4)

  @Test("given the acknowledged value, or a later write of unknown outcome, then nothing is lost")
  func intact() {
    #expect(register.verdict(found: ("3", 10)) == .intact)
    #expect(register.verdict(found: ("4", 11)) == .intact)
    #expect(Register(key: "k").verdict(found: nil) == .intact)
  }

  @Test("given no key, an older value or the wrong revision, then the write is lost")
  func lost() {
    #expect(register.verdict(found: nil) != .intact)
    #expect(register.verdict(found: ("2", 9)) != .intact)
    #expect(register.verdict(found: ("3", 11)) != .intact)
    #expect(register.verdict(found: ("4", 10)) != .intact)
  }
}
