extension Quantity {
  /// The size of a page that a name such as `hugepages-2Mi` gives, or nil for the name of another resource.
  package init?(hugePageResource name: String) {
    let prefix = "hugepages-"
    guard name.hasPrefix(prefix) else { return nil }
    self.init(String(name.dropFirst(prefix.count)))
  }
}
