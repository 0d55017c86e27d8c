/// A user's name and password. Printing it shows only the name.
package struct Credentials: Hashable, Sendable, CustomStringConvertible, CustomReflectable {
  package let user: String
  let password: String

  package init(user: String, password: String) {
    self.user = user
    self.password = password
  }

  package var description: String { "user \(user)" }
  package var customMirror: Mirror { Mirror(self, children: ["user": user]) }
}
