import Foundation

extension Decimal {
    /// How many floats may lie between a `Double` and its `Decimal`. The conversion rounds once for each power of ten.
    private static let conversionErrorMax = 32

    /// Returns the `Double` or `Int` that stands for this decimal, and throws if there is none.
    func storedNumber() throws -> Any {
        if let nearest = Double(description) {
            if isNaN || Decimal(string: "\(nearest)") == self { return nearest }
            if let integer = Int(description) { return integer }
            if let source = sourceFloat(near: nearest) { return source }
        }
        throw Unencodable("\(self) has more digits than a float holds; round it, or store a string")
    }

    /// Finds the float that was converted to this decimal, such as the literal 19.99 for 19.98999999999999488. Of several
    /// such floats, the app has written the one with the fewest digits.
    private func sourceFloat(near nearest: Double) -> Double? {
        var (candidates, below, above) = ([nearest], nearest, nearest)
        for _ in 0..<Self.conversionErrorMax {
            (below, above) = (below.nextDown, above.nextUp)
            candidates += [below, above]
        }
        return candidates.filter { Decimal($0) == self }.min { "\($0)".count < "\($1)".count }
    }
}
