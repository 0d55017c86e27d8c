internal import KubeObject
internal import ValidationCore

/// Validates the amounts in which claims may consume a device's capacity (KEP-5075).
enum RequestPolicyValidation {
  static func check(_ policy: JSONValue, _ capacity: Quantity, _ path: FieldPath, _ errors: inout FieldErrors)
  {
    let values = policy.strings(at: "validValues").compactMap { Quantity($0) }
    let range = policy.optionalValue(at: "validRange")
    if values.isEmpty && range == nil { return }
    if !values.isEmpty && range != nil {
      return errors.forbidden(
        path,
        #"exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time"#
      )
    }
    let field = range == nil ? "validValues" : "validRange"
    guard let standard = Quantity(policy.string(at: "default")) else {
      return errors.required(path.child("default"), "required when \(field) is defined")
    }
    if let range {
      checkRange(range, standard, capacity, path.child(field), &errors)
    } else {
      checkValues(values, standard, capacity, path.child(field), &errors)
    }
  }

  private static func checkValues(
    _ values: [Quantity], _ standard: Quantity, _ capacity: Quantity, _ path: FieldPath,
    _ errors: inout FieldErrors
  ) {
    if values.count > 10 { return errors.tooMany(path, values.count, 10) }
    for (index, value) in values.enumerated() {
      let (path, shown) = (path.index(index), JSONValue.string(value.canonical))
      if index > 0, value < values[index - 1] {
        errors.invalid(path, shown, "values must be sorted in ascending order")
      }
      if capacity < value {
        errors.invalid(path, shown, "option is larger than capacity value: \(capacity.canonical)")
      }
      if values[..<index].contains(where: { $0.value == value.value }) { errors.duplicate(path, shown) }
    }
    if !values.contains(standard) {
      errors.invalid(
        path, .string(standard.canonical), "default value is not valid according to the requestPolicy")
    }
  }

  private static func checkRange(
    _ range: JSONValue, _ standard: Quantity, _ capacity: Quantity, _ path: FieldPath,
    _ errors: inout FieldErrors
  ) {
    guard let min = Quantity(range.string(at: "min")) else {
      return errors.required(path.child("min"), "required when validRange is defined")
    }
    func refuse(_ field: String, _ value: Quantity, _ why: String, _ bound: Quantity) {
      errors.invalid(path.child(field), .string(value.canonical), "\(why): \(bound.canonical)")
    }
    if capacity < min { refuse("min", min, "min is larger than capacity value", capacity) }
    if standard < min { refuse("min", standard, "default is less than min", min) }
    let max = Quantity(range.string(at: "max"))
    if let max {
      if max < min { refuse("max", min, "min is larger than max", max) }
      if capacity < max { refuse("max", max, "max is larger than capacity value", capacity) }
      if max < standard { refuse("max", standard, "default is more than max", max) }
    }
    guard let step = Quantity(range.string(at: "step")) else { return }
    guard step.sign > 0 else {
      return errors.invalid(path.child("step"), .string(step.canonical), "must be greater than zero")
    }
    if capacity < min + step {
      refuse("step", step, "one step \((min + step).canonical) is larger than capacity value", capacity)
    }
    for value in [standard, max].compactMap({ $0 })
    where !(Int128(value.value) - Int128(min.value)).isMultiple(of: Int128(step.value)) {
      errors.invalid(
        path.child("step"), .string(value.canonical),
        "value is not a multiple of a given step (\(step.canonical)) from (\(min.canonical))")
    }
  }
}
