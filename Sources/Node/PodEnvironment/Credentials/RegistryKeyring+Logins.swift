package import KubeObject
internal import KubeTypes

extension RegistryKeyring {
  /// Takes logins by the pattern of their images, as a `.dockercfg` file has them.
  package init(logins: JSONValue) {
    self.init()
    add(
      Secret.with {
        $0.type = "kubernetes.io/dockercfg"
        $0.data[".dockercfg"] = Base64Data(logins.encodedSorted())
      })
  }
}
