/// Fits a table of the live view into a terminal. A figure that is cut would read as another, so a narrow
/// terminal loses whole columns instead.
struct ColumnLayout {
  struct Column {
    var title: String
    /// The least width, which keeps the table still while its figures grow.
    var width: Int
    var isFigure = false
    /// The columns with the lowest value are left out first.
    var importance: Int
  }

  private var shown: [(index: Int, column: Column)]

  /// A row with fewer cells than columns may let its last cell run on.
  init(_ columns: [Column], rows: [[String]], width: Int) {
    shown = columns.enumerated().map { index, column in
      let cells = rows.filter { $0.count == columns.count || index < $0.count - 1 }.map { $0[index] }
      var column = column
      column.width = cells.reduce(column.width) { max($0, $1.count + 2) }
      return (index, column)
    }
    for least in shown.sorted(by: { $0.column.importance < $1.column.importance }).dropLast() {
      guard shown.reduce(0, { $0 + $1.column.width }) > width else { break }
      shown.removeAll { $0.index == least.index }
    }
  }

  var header: String { shown.map { aligned($0.column.title, in: $0.column) }.joined() }

  /// `style` gets the index and the padded text of each cell.
  func line(_ cells: [String], style: (Int, String) -> String) -> String {
    shown.filter { $0.index < cells.count }.map { style($0.index, aligned(cells[$0.index], in: $0.column)) }
      .joined()
  }

  private func aligned(_ text: String, in column: Column) -> String {
    let padding = String(repeating: " ", count: max(0, column.width - text.count))
    return column.isFigure ? padding + text : text + padding
  }
}
