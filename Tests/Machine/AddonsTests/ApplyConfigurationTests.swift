import KubeObject
import Testing

@testable import Addons

@Suite struct ApplyConfigurationTests {
  private func pod(_ spec: String) throws -> JSONValue {
    try YAML.parse(Array("{apiVersion: v1, kind: Pod, spec: {\(spec)}}".utf8))
  }

  @Test(arguments: [
    ("env: [{name: A, value: a}, {name: B}, {name: A, value: b}]", "env: [{name: B}, {name: A, value: b}]"),
    ("env: [{name: A}, {name: B, value: $(A)}, {name: A}]", "env: [{name: A}, {name: B, value: $(A)}]"),
    ("ports: [{containerPort: 80}, {containerPort: 80}]", "ports: [{containerPort: 80}]"),
    ("ports: [{containerPort: 80, name: a}, {containerPort: 80}]", "ports: [{containerPort: 80, name: a}]"),
  ])
  func `repeated elements are joined`(written: String, applied: String) throws {
    #expect(try ApplyConfiguration.of(pod("containers: [{\(written)}]")) == pod("containers: [{\(applied)}]"))
  }

  @Test(arguments: [
    "env: [{name: A, value: a}, {name: A, value: $(A)b}]", "args: [-v, -v]",
    "ports: [{containerPort: 53}, {containerPort: 53, protocol: UDP}]",
    "ports: [{containerPort: 80, name: a}, {containerPort: 80, name: b}]",
  ])
  func `no element that has an effect is dropped`(fields: String) throws {
    let pod = try pod("containers: [{\(fields)}]")

    #expect(ApplyConfiguration.of(pod) == pod)
  }

  @Test func `only the nulls that the API has refused are left out`() throws {
    let written = try pod("a: [{b: null, c: null, d: 1}]")

    let reduced = ApplyConfiguration.withoutNulls(at: ["spec.a[0].b", "spec.a[0].d"], in: written)

    #expect(try reduced == pod("a: [{c: null, d: 1}]"))
  }

  @Test func `an address keeps all its host names`() throws {
    let written = try pod("hostAliases: [{ip: 10.0.0.1, hostnames: [a]}, {ip: 10.0.0.1, hostnames: [b]}]")

    #expect(try ApplyConfiguration.of(written) == pod("hostAliases: [{ip: 10.0.0.1, hostnames: [a, b]}]"))
  }
}
