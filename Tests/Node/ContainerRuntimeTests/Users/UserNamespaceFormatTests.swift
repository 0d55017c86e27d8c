import Testing

@testable import ContainerRuntime

@Suite struct UserNamespaceFormatTests {
  /// A `userns` file in the format of 0.3.0, which every later release must read.
  private static let file = """
    {"gidMappings":[{"containerId":0,"hostId":196608,"length":65536}],\
    "uidMappings":[{"containerId":0,"hostId":196608,"length":65536}]}
    """

  @Test func `a pod keeps the range in its stored file`() throws {
    let scratch = try Scratch(files: ["pods/a/userns": Self.file])
    let files = UserNamespaceFiles(
      rootDirectory: scratch.path, idsPerPod: 65536, configurationDirectory: scratch.path)

    #expect(try files.allocate(podUID: "a") == 196608..<262144)
  }
}
