extension TableName {
  /// A machine's service keeps it, and `tern reset` removes it.
  package static let reservedPorts = TableName(.inet, "tern-reserved-ports")
}
