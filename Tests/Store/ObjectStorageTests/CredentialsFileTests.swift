import Host
import Testing

@testable import ObjectStorage

@Suite struct CredentialsFileTests {
  private static let keys = "AWS_ACCESS_KEY_ID=a\nAWS_SECRET_ACCESS_KEY=b\n"
  private static let work = "[profile work] # ours\naws_access_key_id = w\naws_secret_access_key = x\n"

  @Test(arguments: [
    ("; aws_session_token = old", nil), ("  # AWS_SESSION_TOKEN=old", nil),
    ("AWS_SESSION_TOKEN= # none", nil),
    ("AWS_SESSION_TOKEN=new # until May", "new"), ("aws_session_token = new\t; until May", "new"),
    ("export AWS_SESSION_TOKEN='new' # it's fresh", "new"), ("AWS_SESSION_TOKEN=n#e;w==", "n#e;w=="),
    ("region = a\nregion = b\nAWS_ACCESS_KEY_ID=a", nil),
  ])
  func `a comment is no part of a value`(rest: String, token: String?) throws {
    #expect(try CredentialsFile(Self.keys + rest).credentials(profile: nil).sessionToken == token)
  }

  @Test func `a suggested profile does not rule out the only keys of a file`() {
    let usual = "[default]\n\(Self.keys)"

    #expect(CredentialsFile(usual).profile(suggested: "work") == nil)
    #expect(CredentialsFile(Self.work).profile(suggested: "work") == "work")
    #expect(CredentialsFile(usual + Self.work).profile(suggested: "home") == "home")
  }

  @Test func `a profile takes nothing from another`() throws {
    let file = CredentialsFile("[default]\n\(Self.keys)aws_session_token = t\n\(Self.work)")

    let (usual, work) = (try file.credentials(profile: nil), try file.credentials(profile: "work"))

    #expect(
      [usual.accessKey, usual.sessionToken, work.accessKey, work.sessionToken] == ["a", "t", "w", nil])
    #expect(try CredentialsFile(Self.work).credentials(profile: nil) == work)
    #expect(throws: CommandFailure.self) { try CredentialsFile(Self.work).credentials(profile: "home") }
  }

  @Test(arguments: [
    (keys + "AWS_SECRET_ACCESS_KEY=hunter2", "line 3"), ("\r\nAWS_SECRET_ACCESS_KEY='hunter2", "line 2"),
    ("AWS_SECRET_ACCESS_KEY=hunter2", "AWS_ACCESS_KEY_ID"), ("[home]\n" + keys + work, "--s3-profile"),
  ])
  func `a mistake is located, and no secret is repeated`(file: String, expected: String) throws {
    let failure = try #require(throws: CommandFailure.self) {
      try CredentialsFile(file).credentials(profile: nil)
    }

    #expect(failure.description.contains(expected) && !failure.description.contains("hunter2"))
  }
}
