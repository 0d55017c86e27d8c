import Testing

@testable import MachineMembership

@Suite struct LockHolderTests {
  @Test(arguments: [nil, Duration.seconds(90)])
  func `another process reads the limit that the holder has stated`(limit: Duration?) {
    let holder = LockHolder("`tern reboot` on m1", process: 7, endsWithin: limit)

    #expect(LockHolder(stored: holder.text.utf8).limit == limit)
  }

  @Test(arguments: [
    "", " s)", "`tern upgrade` on m1 (process 7)", "x (process 7, for at most 99999999999 s)",
  ])
  func `any other text has no limit`(text: String) {
    #expect(LockHolder(stored: text.utf8).limit == nil)
  }
}
