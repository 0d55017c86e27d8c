/// The overloads that share a name. A name may be qualified, as `sets.contains` is.
package struct Function: Sendable {
  package let name: String
  package internal(set) var overloads: [Overload]
  /// The cost of a call whose overload has none, or is not known until run time. Kubernetes' libraries set theirs by
  /// the name of the function, so they belong here. Without any cost, a call costs 1.
  package internal(set) var cost: Overload.Cost?

  package init(_ name: String, cost: Overload.Cost? = nil, _ overloads: [Overload]) {
    self.name = name
    self.cost = cost
    self.overloads = overloads
  }
}

/// A signature of a function, with its implementation.
package struct Overload: Sendable {
  /// It is only called with arguments of the declared types. Of a list, only the first element is checked.
  package typealias Implementation = @Sendable (Arguments) throws(EvaluationError) -> CELValue
  /// The runtime cost of a call. `result` is nil if the call failed. An argument that failed is passed as null.
  package typealias Cost = @Sendable (Arguments, _ result: CELValue?) -> UInt64
  /// Gets the arguments that are constant, and may return a faster implementation for this call. An error fails the
  /// compilation.
  package typealias Specializer =
    @Sendable (_ constants: [CELValue?]) throws(EvaluationError) -> Implementation?

  /// cel-go's identifier, such as `add_int64`.
  package let id: String
  /// Whether it is called as `x.f(y)`. The receiver is then the first parameter.
  package let isMember: Bool
  package let parameters: [CELType]
  package let result: CELType
  /// As in cel-go, it applies only to the calls for which the checker found this overload and no other.
  let cost: Cost?
  let specialize: Specializer?
  var implementation: Implementation

  package init(
    _ id: String, isMember: Bool = false, _ parameters: [CELType], _ result: CELType, cost: Cost? = nil,
    specialize: Specializer? = nil, implementation: @escaping Implementation
  ) {
    self.id = id
    self.isMember = isMember
    self.parameters = parameters
    self.result = result
    self.cost = cost
    self.specialize = specialize
    self.implementation = implementation
  }

  /// An overload that only the checker uses.
  static func signature(_ id: String, isMember: Bool = false, _ parameters: [CELType], _ result: CELType)
    -> Overload
  {
    Overload(id, isMember: isMember, parameters, result) { _ throws(EvaluationError) in throw .noSuchOverload
    }
  }

  /// The cost of reading `size` characters or bytes: a tenth of it, rounded up with cel-go's floating-point error.
  package static func traversalCost(_ size: UInt64) -> UInt64 { UInt64((Double(size) * 0.1).rounded(.up)) }
}
