internal import CEL

/// The estimates for the functions of Kubernetes' environment. Those that aren't named here cost 1.
extension CallSite {
  func listEstimate(_ overload: String) -> CallEstimate? {
    func newList(_ size: SizeRange, factor: Double = 1) -> CallEstimate {
      CallEstimate(size.max.scaled(by: factor).plus(11), size: size)
    }
    func constant(_ index: Int) -> UInt64? { arguments[index].node.literal?.int.map { UInt64(clamping: $0) } }
    switch function {
    case "sets.contains", "sets.intersects", "sets.equivalent":
      let pairs = subject * arguments[1].size
      return CallEstimate(pairs.max.scaled(by: function == "sets.equivalent" ? 2 : 1).plus(1))
    case "lists.range": return newList(.exactly(constant(0) ?? .max))
    case "slice": return newList(.exactly((constant(1) ?? subject.max) &- (constant(0) ?? 0)))
    case "reverse": return newList(subject)
    case "flatten": return newList(subject, factor: arguments.isEmpty ? 1 : Double(constant(0) ?? .max))
    case "distinct": return newList(subject * subject, factor: 2)
    case "sort", "@sortByAssociatedKeys":
      let keys = arguments.first?.size ?? subject
      let isText = overload.hasPrefix("list_string_") || overload.hasPrefix("list_bytes_")
      return newList(keys * keys, factor: isText ? 2.1 : 2)
    case "isSorted", "sum", "max", "min", "indexOf", "lastIndexOf":
      guard let type = target?.type.arguments.first else { return CallEstimate(subject.traversal) }
      let perElement = type == .string || type == .bytes ? elementSize.traversal.plus(1) : 1
      return CallEstimate(subject.max.times(perElement))
    default: return nil
    }
  }

  func stringEstimate() -> CallEstimate? {
    switch function {
    case "lowerAscii", "upperAscii", "substring", "trim", "url", "jsonpatch.escapeKey":
      return CallEstimate(subject.traversal, size: subject)
    case "format": return CallEstimate(subject.traversal)
    case "strings.quote":
      return CallEstimate(
        subject.traversal, size: SizeRange(min: subject.min &+ 2, max: subject.max &* 2 &+ 2))
    case "replace": return CallEstimate(subject.max.scaled(by: 0.2), size: replacedSize)
    case "split":
      let limit = arguments.dropFirst().first?.node.literal?.int.map { UInt64(truncatingIfNeeded: $0) }
      return CallEstimate(subject.max.scaled(by: 0.2), size: .upTo(limit ?? subject.max))
    case "join":
      let parts = target?.type.arguments.isEmpty == false ? subject * elementSize : .exactly(0)
      let gaps = SizeRange(min: max(subject.min, 1) - 1, max: max(subject.max, 1) - 1)
      let joined = parts + gaps * (arguments.first?.size ?? .exactly(0))
      return CallEstimate(joined.traversal, size: joined)
    case "find", "findAll": return CallEstimate(patternCost, size: .upTo(subject.max))
    default: return nil
    }
  }

  func kubernetesEstimate(_ overload: String) -> CallEstimate? {
    guard let text = arguments.first?.size else { return nil }
    let parsing = overload.hasSuffix("_string") ? text.traversal : 0
    switch function {
    case "check": return CallEstimate(350_000)
    case "fieldSelector", "labelSelector":
      return CallEstimate(text.max.scaled(by: 0.5).scaled(by: 50).plus(text.traversal).plus(10))
    case "ip", "isIP", "cidr", "isCIDR", "quantity", "isQuantity", "semver", "isSemver":
      return CallEstimate(text.traversal)
    case "ip.isCanonical": return CallEstimate(text.max.scaled(by: 0.2))
    case "containsIP": return CallEstimate(parsing.plus(4))
    case "containsCIDR": return CallEstimate(parsing.plus(7))
    case "validate": return CallEstimate(text.traversal.scaled(by: 32))
    case Operator.equals where arguments[0].type.name == arguments[1].type.name: return libraryEquality
    default: return nil
    }
  }

  private var libraryEquality: CallEstimate? {
    switch arguments[0].type.name {
    case "net.IP", "net.CIDR", "kubernetes.Quantity", "kubernetes.Semver": CallEstimate(1)
    case "kubernetes.NamedFormat": CallEstimate(7)
    case "kubernetes.URL": CallEstimate(arguments[1].knownSize?.traversal ?? 1)
    case let name: name.hasPrefix("kubernetes.authorization.") ? CallEstimate(1) : nil
    }
  }

  /// The size of the receiver's elements, which only a schema can tell.
  private var elementSize: SizeRange { .upTo(target?.path.flatMap { sizes($0.steps + ["@items"]) } ?? .max) }

  private var replacedSize: SizeRange {
    /// The size of a text with as many matches as can be, unless replacing moves it away from the bound.
    func bound(_ text: UInt64, match: UInt64, replacement: UInt64, isUnchanged: Bool) -> UInt64 {
      if match == 0 { return text.plus(1).times(replacement).plus(text) }
      if isUnchanged { return text }
      return (UInt64(exactly: (Double(text) / Double(match)).rounded(.up)) ?? .max).times(replacement)
    }
    let (old, new) = (arguments[0].size, arguments[1].size)
    return SizeRange(
      min: bound(subject.min, match: old.max, replacement: new.min, isUnchanged: old.max <= new.min),
      max: bound(subject.max, match: old.min, replacement: new.max, isUnchanged: new.max <= old.min))
  }
}
