package import KubeObject

/// A string field with well-known values. It holds any other value too, as a newer server may send one.
package protocol StringEnumeration: ZeroableFieldValue, Hashable, ExpressibleByStringLiteral,
  CustomStringConvertible
{
  var rawValue: String { get }
  init(rawValue: String)
}

extension StringEnumeration {
  package init(stringLiteral value: String) { self.init(rawValue: value) }

  package init?(field: ViewStorage) {
    guard let text = field.string else { return nil }
    self.init(rawValue: text)
  }

  package static var zeroField: Self { Self(rawValue: "") }
  package var fieldJSON: JSONValue { .string(rawValue) }
  package var description: String { rawValue }
  package var isEmpty: Bool { rawValue.isEmpty }
}

package struct PodPhase: StringEnumeration {
  package let rawValue: String
  package init(rawValue: String) { self.rawValue = rawValue }

  package static let pending: Self = "Pending"
  package static let running: Self = "Running"
  package static let succeeded: Self = "Succeeded"
  package static let failed: Self = "Failed"
  package static let unknown: Self = "Unknown"
}

package struct ConditionStatus: StringEnumeration {
  package let rawValue: String
  package init(rawValue: String) { self.rawValue = rawValue }
  package init(_ holds: Bool) { self = holds ? .true : .false }

  package static let `true`: Self = "True"
  package static let `false`: Self = "False"
  package static let unknown: Self = "Unknown"
}

package struct RestartPolicy: StringEnumeration {
  package let rawValue: String
  package init(rawValue: String) { self.rawValue = rawValue }

  package static let always: Self = "Always"
  package static let onFailure: Self = "OnFailure"
  package static let never: Self = "Never"
}

package struct TaintEffect: StringEnumeration {
  package let rawValue: String
  package init(rawValue: String) { self.rawValue = rawValue }

  package static let noSchedule: Self = "NoSchedule"
  package static let preferNoSchedule: Self = "PreferNoSchedule"
  package static let noExecute: Self = "NoExecute"
}
