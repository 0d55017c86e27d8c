/// The reason why a file is not a database of etcd that can be read. It never quotes the file's keys or values.
package struct EtcdSnapshotError: Error, Equatable, CustomStringConvertible {
  package let description: String

  init(_ description: String) {
    self.description = description
  }
}
