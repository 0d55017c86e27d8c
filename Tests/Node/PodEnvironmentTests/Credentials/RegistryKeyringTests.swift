import Testing

@testable import PodEnvironment

struct RegistryKeyringTests {
  private func keyring(_ logins: String) throws -> RegistryKeyring {
    var keyring = RegistryKeyring()
    keyring.add(
      try makeSecret(
        [".dockerconfigjson": "{\"auths\": {\(logins)}}"], type: "kubernetes.io/dockerconfigjson"))
    return keyring
  }

  @Test(arguments: [
    ("https://index.docker.io/v1/", "nginx:1", true), ("docker.io/library", "nginx", true),
    ("index.docker.io", "localhost/app", false), ("r.example", "r.example/a/b@sha256:00", true),
    ("r.example", "r.example.org/a", false), ("r.example", "r.example:5000/a", false),
    ("http://127.0.0.1:5000/v2/", "127.0.0.1:5000/a:1", true), ("[::1]:5000", "[::1]:5000/a", true),
    ("*.example", "r.example/a", true), ("*.example", "a.r.example/a", false),
    ("e*u*u.example", "eu.example/a", false),
    ("e*-*1.example", "eu-west-1.example/a", true), ("r.example/team", "r.example/other/a", false),
    ("", "", false),
  ])
  func aLoginIsForItsRegistryOnly(address: String, image: String, matches: Bool) throws {
    #expect(try keyring("\"\(address)\": {\"username\": \"u\"}").credentials(for: image).isEmpty != matches)
  }

  @Test(arguments: [
    #""Username": "a", "PASSWORD": "b""#, #""Auth": "YTpi""#,
    #""username": "old", "userName": "a", "password": "b", "Password": null"#,
  ])
  func theCaseOfKeysDoesNotMatter(login: String) throws {
    let file = #"{"Auths": {"r.example": {\#(login)}}}"#
    var keyring = RegistryKeyring()

    keyring.add(try makeSecret([".dockerconfigjson": file], type: "kubernetes.io/dockerconfigjson"))

    #expect(keyring.credentials(for: "r.example/app") == [RegistryCredential(username: "a", password: "b")])
  }

  @Test(arguments: [
    #"{"auth": "secret!"}"#, #"{"auth": "c2VjcmV0"}"#, #"{"auth": ["secret"]}"#, #""secret""#,
  ])
  func aMalformedLoginIsNamedByItsHostOnly(login: String) throws {
    let keyring = try keyring(
      #""https://me:secret@bad.example/v1/": \#(login), "r.example": {"auth": "YTpi"}"#)

    let problems = keyring.problems

    #expect(problems.count == 1 && problems[0].contains(#""bad.example""#))
    #expect(!problems.contains { $0.contains("secret") || $0.contains("c2VjcmV0") })
    #expect(keyring.credentials(for: "r.example/app").count == 1)
  }

  @Test(arguments: [
    (#""credsStore": "pass""#, 1), (#""credHelpers": {"r.example": "pass"}"#, 1), (#""auths": []"#, 1),
    (#""credsStore": "", "credHelpers": {}"#, 0),
  ])
  func whatIsNotUsedIsNamed(fields: String, count: Int) throws {
    var keyring = RegistryKeyring()

    keyring.add(try makeSecret([".dockerconfigjson": "{\(fields)}"], type: "kubernetes.io/dockerconfigjson"))

    #expect(keyring.problems.count == count)
  }

  @Test func theMostSpecificLoginComesFirstAndBrokenOnesAreSkipped() throws {
    let keyring = try keyring(
      #""r.example": {"username": "u", "password": "p"}, "r.example/a": {"auth": "YTpiOmM"}, "*.example": {"auth": "!"}"#
    )
    #expect(
      keyring.credentials(for: "r.example/a/app") == [
        RegistryCredential(username: "a", password: "b:c"), RegistryCredential(username: "u", password: "p"),
      ])
    #expect(try self.keyring("not JSON").credentials(for: "r.example/a") == [])
  }
}
