import MemberTable
import Raft
import Reconfiguration
import StoreConfiguration
import Testing

@Suite("The member directory")
struct MemberDirectoryTests {
  @Test func listsAnAddedVoterAsOneAndAReplacementAsALearner() throws {
    let membership = Membership(voters: [a, b, c], learners: [id(3, 2), d])
    let listing = directory(try table([a, b, c], adding(d))).listing(under: membership, myself: a)
    #expect(listing.map(\.id) == [a, b, c, id(3, 2), d])
    #expect(listing.filter(\.isLearner).map(\.id) == [id(3, 2)])
  }

  @Test func triesTheTableFirstAndNeverFallsBackFromRequiredTLS() throws {
    for (own, expected) in [
      ("http://m1:1", [url(b), "https://moved:1", "http://said:1"]), ("https://m1:1", ["https://moved:1"]),
    ] {
      let members = [configured("m1", at: own), configured("m2", at: "https://moved:1")]
      let targets = directory(try table(), configuring: members)
        .targets(of: id(2, 5), announced: ["http://said:1", url(b), "garbage"])
      #expect(targets.map(\.description) == expected)
    }
  }
}
