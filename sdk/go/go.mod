module konsul.io/sdk/go

go 1.24
