import KubeObject
import KubeSchema
import Testing

@testable import KubeAccess

@Suite("Impersonation")
struct ImpersonationTests {
  private let authorizer = ClusterAuthorizer()
  private let list = request("list pods dev/")

  private func grant(_ rules: JSONValue...) {
    authorizer.put("clusterroles", Policy.role("r", rules))
    authorizer.put(
      "clusterrolebindings", Policy.binding("b", "ClusterRole/r", ["kind": "User", "name": "ann"]))
  }

  private func user(
    _ headers: [(name: String, value: String)], _ request: RequestAttributes? = nil
  ) async throws(APIStatus) -> UserInfo? {
    try await Impersonation(headers: headers)?.user(for: request ?? list, by: authorizer)
  }

  @Test("without such headers a request is its sender's")
  func none() async throws {
    #expect(try await user([("Accept", "*/*"), ("Impersonate-User", "")]) == nil)
  }

  @Test("each part of the wanted user needs its permission")
  func parts() async throws {
    let headers = [
      (name: "Impersonate-User", value: "bob"), (name: "impersonate-group", value: "dev"),
      (name: "Impersonate-Extra-Acme.com%2Fteam", value: "x"), (name: "Impersonate-Uid", value: "7"),
    ]
    let names: JSONValue = ["verbs": ["impersonate"], "apiGroups": [""], "resources": ["users", "groups"]]
    grant(names)
    #expect(
      await refusal { () async throws(APIStatus) in _ = try await user(headers) }
        == "403: pods is forbidden: User \"ann\" cannot impersonate-on:user-info:list resource \"pods\" "
        + "in API "
        + "group \"\" in the namespace \"dev\"")
    grant(
      names,
      [
        "verbs": ["impersonate"], "apiGroups": ["authentication.k8s.io"],
        "resources": ["uids", "userextras/acme.com/team"],
      ])
    #expect(
      try await user(headers)
        == UserInfo(
          name: "bob", uid: "7", groups: ["dev", "system:authenticated"], extra: ["acme.com/team": ["x"]]))
  }

  @Test("nodes and service accounts get the groups that they always have")
  func groups() async throws {
    grant(["verbs": ["*"], "apiGroups": ["*"], "resources": ["*"]])
    #expect(
      try await user([("Impersonate-User", "system:serviceaccount:dev:build")])?.groups
        == ["system:serviceaccounts", "system:serviceaccounts:dev", "system:authenticated"])
    #expect(
      try await user([("Impersonate-User", "system:node:n1")])?.groups == [
        "system:nodes", "system:authenticated",
      ])
    #expect(try await user([("Impersonate-User", "system:anonymous")])?.groups == ["system:unauthenticated"])
  }

  @Test("a narrow permission allows only the verbs that it names, and never the group of masters")
  func narrow() async throws {
    grant(
      [
        "verbs": ["impersonate:user-info"], "apiGroups": ["authentication.k8s.io"],
        "resources": ["users", "groups"],
      ], ["verbs": ["impersonate-on:user-info:list"], "apiGroups": [""], "resources": ["pods"]])
    #expect(try await user([("Impersonate-User", "bob")])?.name == "bob")
    await #expect(throws: APIStatus.self) {
      try await user([("Impersonate-User", "bob")], request("delete pods dev/a"))
    }
    let masters = await refusal { () async throws(APIStatus) in
      _ = try await user([("Impersonate-User", "bob"), ("Impersonate-Group", "system:masters")])
    }
    #expect(masters.hasSuffix("impersonating the system:masters group is not allowed"))
  }

  @Test("a group alone is no user")
  func nameless() async {
    let response = await refusal { () async throws(APIStatus) in
      _ = try await user([("Impersonate-Group", "dev")])
    }
    #expect(
      response
        == "400: requested &user.DefaultInfo{Name:\"\", UID:\"\", Groups:[]string{\"dev\"}, "
        + "Extra:map[string][]string(nil)} without impersonating a user name")
  }
}
