/// One way to log in to a registry, from an image pull secret.
package struct RegistryCredential: Sendable, Equatable {
  package var username: String
  package var password: String
  package var secretUID = ""

  package init(username: String, password: String) {
    self.username = username
    self.password = password
  }
}
