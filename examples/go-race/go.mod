module hits

go 1.22
