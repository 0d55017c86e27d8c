/// The way from a variable to a part of its value: the variable's name, then fields, `@items`, `@keys` and `@values`.
///
/// cel-go appends to its paths in place, so paths with a common beginning may share their memory and overwrite each
/// other's last steps. In `self.a.all(x, x.b.all(y, y == x.c))` the inner loop thus gets the size of `x.c`. Whether a
/// CRD is accepted depends on that, so this type shares its storage exactly as a Go slice does.
struct ValuePath {
  private final class Storage {
    var steps: [String]

    init(_ steps: [String]) { self.steps = steps }
  }

  private var storage = Storage([])
  private var count = 0

  var steps: [String] { Array(storage.steps[..<count]) }

  func appending(_ step: String) -> ValuePath {
    var result = self
    if count == storage.steps.count {
      result.storage = Storage(storage.steps + [String](repeating: "", count: max(count, 1)))
    }
    result.storage.steps[count] = step
    result.count += 1
    return result
  }
}
